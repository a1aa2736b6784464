/** What secure aggregation changes in a recipe. Sites add their gradients at every step, so no client drift needs correcting. */
import type { Recipe } from '../../create/settings.ts';

/** As exact as the format allows: such a delta is a tenth of one step's masked vector. */
const deltas: Recipe = { k: 1_024, bits: 8, delta: { feedback: 1, ahead: 0, momentsEvery: 0 } };

/** A round only certifies the model, so it can take the steps of several. A crash repeats one. */
const mergedRounds = 4;

const merged = (rounds: number): number => Math.ceil(rounds / mergedRounds);

/** The same steps and schedule in fewer rounds. */
function inLongerRounds({ steps = 1, rounds, warmupRounds = 8, openEnded, trusted }: Recipe): Recipe {
  const floorRound = openEnded?.kind === 'cosine' && openEnded.floorRound;
  return {
    steps: mergedRounds * steps,
    ...(rounds && !trusted?.earlyStopping && { rounds: merged(rounds) }),
    warmupRounds: merged(warmupRounds),
    ...(floorRound && { openEnded: { ...openEnded, floorRound: merged(floorRound) } }),
  };
}

/** A language model keeps its rounds, whose steps take far longer than consensus. */
export const maskedRecipe = ({ shift: _, ...recipe }: Recipe, isOfText: boolean): Recipe => ({
  ...recipe,
  ...deltas,
  ...(!isOfText && inLongerRounds(recipe)),
});
