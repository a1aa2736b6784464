/** A run of a safetensors folder that only attached jobs can train, since the peer has no graph of its architecture. */

import { statSync } from 'node:fs';
import type { FactError } from '@murmuration/base';
import { openGraphless } from '@murmuration/models';
import { badOption } from '../errors.ts';
import type { ChosenModel } from './choose-model.ts';
import { notify } from './progress.ts';
import type { Request } from './request.ts';
import { flagOf, withDefaults } from './settings.ts';

/** These need a graph, or an optimizer and data that the peer controls. */
const needingGraph = [
  'loss',
  'train',
  'mode',
  'tokenizer',
  'tokens',
  'targets',
  'tying',
  'classes',
  'classWeights',
  'pixelRange',
  'optimizer',
  'learningRate',
  'schedule',
  'weightDecay',
  'clip',
  'askPrivacy',
  'evaluation',
  'scores',
  'strangers',
  'pool',
] as const satisfies readonly (keyof Request)[];

const isFolder = (path: string | undefined): path is string =>
  path !== undefined && statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** Whether `init` does without the graph that this error denies it. */
export function canDoWithoutGraph(error: unknown, request: Request): boolean {
  const isUnknown = (error as FactError<string>).facts?.isUnknownType === true;
  return (
    isUnknown && isFolder(request.model) && !request.samples && !needingGraph.some((name) => name in request)
  );
}

/** Throws `RunError` `bad-option`, and `CheckpointError`. */
export async function modelWithoutGraph(request: Request): Promise<ChosenModel> {
  const { model: folder, batch, accumulate } = withDefaults(request);
  if (!isFolder(folder))
    throw badOption(
      '--samples own requires --model with a local folder of safetensors. Download the model first.',
    );
  const stray = needingGraph.find((name) => name in request);
  if (stray)
    throw badOption(
      `Cannot use ${flagOf(stray)} with --samples own: attached jobs have their own model code, optimizer and data. Omit it.`,
    );
  const { graph, parameters } = openGraphless(folder);
  if (!request.samples)
    notify(
      request,
      'Note: the built-in engine does not support this architecture, so only attached PyTorch jobs can train this run.',
    );
  const onDisk = { parameters, frozen: { tensor: () => new Float32Array() } };
  return { model: { graph, onDisk, data: { kind: 'own' } }, tied: [], batch, accumulate };
}
