/** Founds a part's run on a trunk that the data directory has, with the settings that `murmur train` would choose. */
import { frozenOf } from '@murmuration/autodiff';
import { sizesOfRun, tokenizerFileOf } from '@murmuration/base';
import { contextIn, partPrefix } from '@murmuration/checkpoints';
import { parametersOf } from '@murmuration/onnx';
import type { Trunk } from '@murmuration/protocol';
import { partOperations, type RunModel } from '@murmuration/run';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import type { Command } from 'commander';
import { withSizeOptions } from '../commands/found-options.ts';
import { checkedOptions, foundWith } from '../commands/init.ts';
import { checkMachine } from '../commands/machine-check.ts';
import { CliError } from '../errors.ts';
import { planFor } from '../train/found-planned.ts';
import type { ModelSize } from '../train/plan.ts';
import { printPlan } from '../train/print-plan.ts';
import { givenOf, type TrainOptions } from '../train/terms/train-options.ts';

function tokenizerOf({ tokenizer: file }: RunModel, { run }: Trunk): Tokenizer {
  const named = tokenizerFileOf(run.data);
  if (!named || !file) return byteTokenizer;
  const { file: _, bytes: __, vocabulary: ___, ...marks } = named;
  return openTokenizer({ file, ...marks });
}

function sizeOf({ graph }: RunModel, { run }: Trunk, isTrained: boolean): ModelSize {
  const shapes = [...frozenOf(graph), ...parametersOf(graph)].map(({ shape }) => shape);
  const width = Math.min(...(shapes[0] ?? []));
  return { shapes, width, contextMax: contextIn(graph) as number, part: { ...sizesOfRun(run), isTrained } };
}

export async function planPart(
  trunk: Trunk,
  typed: TrainOptions & { readonly from?: string },
  command: Command,
): Promise<void> {
  const { localPartOf, modelOfTrunk } = await partOperations();
  const sizes = sizesOfRun(trunk.run);
  await checkMachine(sizes, typed);
  const shared = await modelOfTrunk(typed.store, trunk);
  const size = sizeOf(shared, trunk, typed.from !== undefined);
  const { frozenBits: _, ...given } = givenOf(typed, command);
  if ((given.context ?? 0) > size.contextMax)
    throw new CliError(
      `--context must be at most ${size.contextMax}, the trunk's context length, got ${given.context}.`,
      {
        code: 'bad-option',
      },
    );
  const train = { kind: 'pattern', patterns: [`${partPrefix}*`] } as const;
  const { plan, data, chosen, tuned } = await planFor(
    typed,
    { ...given, train },
    size,
    tokenizerOf(shared, trunk),
  );
  const isGiven = (option: string): boolean => option in chosen;
  const checked = checkedOptions(
    { ...typed, ...chosen, model: trunk.runId, samples: 'text' },
    command,
    isGiven,
  );
  const options = withSizeOptions(checked, sizes, isGiven);
  const begun = typed.from !== undefined && { parameters: await localPartOf(typed.from, trunk) };
  const model = { ...shared, ...begun, data: { ...shared.data, context: options.context } };
  const { run } = await foundWith(options, model, (found) => ({ ...tuned(found), trunk }));
  printPlan({ run, plan, data, json: options.json, trunk: trunk.run.name });
}
