import { EngineError } from '@murmuration/base';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import {
  type EvaluationOptions,
  type EvaluationWindow,
  evaluationWindows,
} from '../../sampling/evaluation.ts';
import { isEmpty, planSamples } from '../../sampling/sample-plan.ts';
import type { EvaluationRequest } from '../samples.ts';
import { misfitsOf } from './text-report.ts';

interface TextEvaluation extends EvaluationOptions, Pick<EvaluationRequest, 'part' | 'onSkipped'> {
  /** Tokens of a conversation at most, as `context` is of a window. */
  readonly conversationContext: number;
}

/** What a model is measured on. Throws `EngineError` `too-little-text` where that is nothing. */
export function evaluationBatches(stream: TokenStream, options: TextEvaluation): Iterable<EvaluationWindow> {
  const { conversationContext: context, ignored, part, onSkipped } = options;
  const plan = planSamples(stream, { context, ignored });
  const { skipped, truncated } = plan.conversations;
  const misfits = misfitsOf(plan.conversations, context).join('; ');
  if (isEmpty(plan)) {
    const isHeldOut = part === 'held-out';
    const cause =
      misfits ||
      (isHeldOut
        ? 'the data set is too small for a validation split'
        : 'the data contain no assistant answer to score');
    const remedy = isHeldOut ? 'Pass --all to include the training split' : 'Pass other data';
    throw new EngineError(`Nothing to evaluate on: ${cause}. ${remedy}.`, { code: 'too-little-text', part });
  }
  if (misfits) onSkipped?.({ count: skipped + truncated, first: misfits });
  return evaluationWindows(stream, { ...options, plan });
}
