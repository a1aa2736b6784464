import { FactError } from '@murmuration/base';
import { findLabelColumn } from '@murmuration/datasets';
import { modelNameOf } from '@murmuration/models';
import { rank } from '@murmuration/recipe/presets';
import { withFrozenA, withPrivateTuning } from '@murmuration/training';
import { chooseModel } from '../../create/choose-model.ts';
import { foundWhitened } from '../../create/found-whitened.ts';
import { notify } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { resolveModelOptions, trainingUse } from '../../create/resolve-model.ts';
import { knownOf } from '../../create/training-request.ts';
import { chosenRecipe } from '../recipes/chosen-recipe.ts';
import { sizeOf } from '../recipes/fine-tuning.ts';
import type { PreparedTask, Task } from './task.ts';

/** For a table of texts and their labels. */
async function classifierAdvice({ data, answerField, promptField }: Request): Promise<string | undefined> {
  const label = data && (await findLabelColumn(data, answerField));
  if (!label) return undefined;
  const words = [
    ...data.flatMap((path) => ['--data', path]),
    '--label',
    label,
    ...(promptField ? ['--field', promptField] : []),
  ];
  return (
    `${JSON.stringify(label)} has a few repeated labels. To predict them, a text classifier is faster than a language model: ` +
    `murmur train sentence-transformers/all-MiniLM-L6-v2 ${words.map((word) => (/^[\w./:-]+$/.test(word) ? word : `"${word}"`)).join(' ')}`
  );
}

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  // The plan falls back to 4 bits where 8 do not fit.
  const use = trainingUse({ train: { kind: 'lora', rank: rank.usual }, frozenBits: 4, ...request });
  const resolved = await resolveModelOptions(request, use, request);
  const { model: path, tokenizer = path } = resolved;
  const advice = await classifierAdvice(request);
  const { recipe, facts } = await chosenRecipe(request, sizeOf(path), tokenizer).catch((error: unknown) => {
    if (advice && error instanceof FactError) error.message += ` ${advice}`;
    throw error;
  });
  if (advice) notify(request, `Note: ${advice}`);
  const { model } = await chooseModel(await knownOf(path, { ...resolved, ...recipe }));
  const graph = recipe.isMadeForPrivacy ? withPrivateTuning(model.graph) : model.graph;
  return {
    model: { ...model, graph: recipe.isWhitened ? withFrozenA(graph) : graph },
    ...(recipe.isWhitened && { found: foundWhitened }),
    recipe,
    fixed: { model: path, samples: 'text' },
    facts: { model: modelNameOf(path), ...facts },
  };
}

/** A pretrained language model, fine-tuned with LoRA on conversations or documents. */
export const fineTune: Task = { matches: ({ model }) => model !== undefined, prepare };
