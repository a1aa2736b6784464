/** Founds the run of a transformer that is trained from scratch, and prints its plan. */
import { createLayout, type RunConfig } from '@murmuration/base';
import { parametersOf } from '@murmuration/onnx';
import { type FoundOptions, measureTexts } from '@murmuration/run';
import type { Command } from 'commander';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { foundRun } from '../../commands/init.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { resolveModelOptions } from '../../commands/resolve-model.ts';
import { layRows } from '../../terminal/lay-rows.ts';
import { counted, formatBytes, formatCount } from '../../words/format.ts';
import type { StatusRow } from '../../words/status-rows.ts';
import { printPlanEvent, runPlanOf } from '../terms/plan-event.ts';
import { privateLot, type Terms, termsOf } from '../terms/terms.ts';
import { termsRows } from '../terms/terms-rows.ts';
import { givenOf, type TrainOptions } from '../terms/train-options.ts';
import { adamw, deltaRecipe, densestK, freshOptions, openEndedSchedule } from './recipe.ts';

/** Adds what no option sets, and what follows from the number of parameters. */
function tuned(
  found: FoundOptions,
  options: TrainOptions,
  given: Partial<TrainOptions>,
  trusted: Terms['trusted'],
): FoundOptions {
  const { length: parameters } = createLayout(parametersOf(found.model.graph));
  const { steps, batch, accumulate, context, optimizer } = options;
  const schedule = openEndedSchedule(parameters, steps * batch * accumulate * context);
  return {
    ...found,
    ...deltaRecipe,
    k: given.k ?? Math.max(given.kMin ?? 1, densestK(parameters)),
    ...(trusted && { trusted }),
    inner: {
      ...found.inner,
      ...(optimizer === 'adamw' && { optimizer: adamw }),
      ...(trusted?.earlyStopping && !given.schedule && { schedule }),
    },
  };
}

function planRows(run: RunConfig, options: TrainOptions, textBytes: number | undefined): StatusRow[] {
  const { initial, batch, inner, round, delta } = run;
  const { width, layers, context } = options;
  const hasBytes = run.data.kind === 'text' && run.data.tokenizer === 'bytes';
  return [
    {
      name: 'model',
      parts: [
        'a transformer, from scratch (to fine-tune, name a model)',
        `${formatCount(initial.parameters)} parameters`,
        `${counted(layers, 'layer')} of width ${width}`,
        ...(hasBytes ? ['one token per byte'] : []),
      ],
    },
    ...(delta.localFrom
      ? [
          {
            name: 'parts',
            parts: [
              `a shared trunk of ${formatCount(delta.localFrom)}`,
              `each peer's own part of ${formatCount(initial.parameters - delta.localFrom)}`,
            ],
          },
        ]
      : []),
    {
      name: 'data',
      parts: [textBytes === undefined ? 'none: only other peers train' : `${formatBytes(textBytes)} of text`],
    },
    {
      name: 'steps',
      parts: [
        `batch ${batch * inner.accumulate}`,
        `context ${context}`,
        `learning rate ${inner.learningRate}`,
      ],
    },
    {
      name: 'rounds',
      parts: [
        `${counted(round.steps, 'step')} each`,
        `top-k ${delta.kMin} to ${delta.k} of 4096, by bandwidth`,
        `deltas up to ${formatBytes(delta.blobBytesMax)}`,
      ],
    },
    ...termsRows(run),
  ];
}

export async function foundFresh(typed: TrainOptions, command: Command): Promise<void> {
  const given = givenOf(typed, command);
  const { options: terms, trusted } = termsOf(typed, given);
  // Before the run exists, since data without text may be meant for another kind of run.
  const data =
    typed.data && (await measureTexts({ ...dataSettingsIn(typed), paths: settledDataPaths(typed.data) }));
  const isPrivate = Boolean(typed.privacy || typed.askPrivacy);
  const chosen = {
    ...terms,
    ...freshOptions(typed),
    ...(isPrivate && privateLot),
    ...(isPrivate && typed.parts && { overlap: 0 }),
    ...given,
  };
  const options = await resolveModelOptions({ ...typed, ...chosen });
  const { founded } = await foundRun(
    options,
    command,
    (option) => option in chosen,
    (found) => tuned(found, options, given, trusted),
  );
  if (typed.json) return printPlanEvent({ ...runPlanOf(founded.run), context: options.context });
  const rows = planRows(founded.run, options, data?.textTokens);
  console.log(`${layRows(rows, (process.stdout.columns ?? 80) - 1).join('\n')}\n`);
}
