import { sizesOfRun, tokenizerFileOf } from '@murmuration/base';
import { frozenOf, parametersOf } from '@murmuration/graph';
import { contextIn } from '@murmuration/models';
import { inheritStepsWithoutNoise, type RunModel, whyLocalPartIsUncovered } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { foundWith } from '../../create/found-options.ts';
import { whyPrivate } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { localPartOf, modelOfTrunk } from '../../parts/operations.ts';
import { chooseTrunk, partWeights } from '../recipes/choose-trunk.ts';
import { chosenRecipe } from '../recipes/chosen-recipe.ts';
import type { ModelSize } from '../recipes/fine-tuning-plan.ts';
import type { PreparedTask, Task } from './task.ts';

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

/** The first weights of a part are public, and its card and offer claim the run's guarantee. */
async function checkCovered(from: string, request: Request): Promise<void> {
  const reason = (await whyPrivate(request)) && whyLocalPartIsUncovered(from, request.askPrivacy?.asked);
  if (reason)
    throw badOption(
      `Cannot begin a private part with the part in ${from}: ${reason}, and all peers would get its weights. ` +
        'Train it in a new run of `murmur train --parts` with the --privacy that you need, or pass a model instead of --from.',
    );
}

async function prepare(request: Request, workspace: string): Promise<PreparedTask> {
  const { name, context = 0, part: { from } = {} } = request;
  if (name === undefined)
    throw badOption('The part needs a name. Pass --name with its language or field, such as --name wolof.');
  if (request.train || request.thinking)
    throw badOption('Cannot choose --train or --thinking for a part: its trunk decides. Omit them.');
  if (from !== undefined) await checkCovered(from, request);
  const { trunk, directory } = await chooseTrunk(request, name, workspace);
  const shared = await modelOfTrunk(directory, trunk);
  const size = sizeOf(shared, trunk, from !== undefined);
  if (context > size.contextMax)
    throw badOption(
      `--context must be at most ${size.contextMax}, the trunk's context length, got ${context}.`,
    );
  const { recipe, facts } = await chosenRecipe(
    { ...request, train: partWeights },
    size,
    tokenizerOf(shared, trunk),
  );
  const model = { ...shared, data: { ...shared.data, context: recipe.context } };
  return {
    model,
    recipe,
    fixed: { model: request.model ?? trunk.runId, samples: 'text' },
    facts: { model: trunk.run.name, ...facts },
    trunk,
    async found(options) {
      if (from === undefined) return foundWith(options, request);
      const founded = await foundWith(
        { ...options, model: { ...model, parameters: await localPartOf(from, trunk) } },
        request,
      );
      inheritStepsWithoutNoise(from, directory);
      return founded;
    },
  };
}

/** Neurons for one language or field, beside a frozen trunk. */
export const part: Task = { matches: (request) => request.part !== undefined, prepare };
