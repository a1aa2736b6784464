/** The recipe of fine-tuning follows the founder's choice about memorizing, so the founder is asked first. */
import { askOwner, audienceOf, reviewData } from '@murmuration/peer';
import { readTokenizer } from '@murmuration/training';
import { nameFlag } from '../../create/choose-model.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { tokenizerOf } from '../../prepare/tokenizer-at.ts';
import { fineTuningRecipe } from './fine-tuning.ts';
import { termsOf } from './terms.ts';

async function choiceOf(
  ...[request, model, tokenizer]: Parameters<typeof fineTuningRecipe>
): Promise<boolean> {
  const { memorize, onReview, data = [], part, pool, closed = termsOf(request).closed, replay } = request;
  if (memorize !== undefined || !onReview) return memorize ?? false;
  const review = await reviewData(
    { ...request, data: settledDataPaths(data) },
    {
      audience: audienceOf({ part, pool, closed }),
      replays: replay === undefined ? !model.part?.isTrained : replay > 0,
      tokenizer: typeof tokenizer === 'string' ? tokenizerOf(readTokenizer(tokenizer)) : tokenizer,
      context: request.context ?? model.contextMax,
      weights: model.shapes.reduce((sum, [rows = 1, columns = 1]) => sum + rows * columns, 0),
    },
  ).catch(nameFlag);
  return askOwner(onReview, review, request.signal);
}

export const chosenRecipe: typeof fineTuningRecipe = async (request, model, tokenizer) => {
  const memorize = await choiceOf(request, model, tokenizer);
  const { recipe, facts } = await fineTuningRecipe({ ...request, memorize }, model, tokenizer);
  return { recipe, facts: { ...facts, memorize } };
};
