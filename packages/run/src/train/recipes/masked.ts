/** What secure aggregation changes in a recipe. Sites add their gradients at every step, so no client drift needs correcting. */
import { maskedDeltas, mergedRounds } from '@murmuration/recipe/presets';
import type { TaskSettings } from '../../create/settings.ts';

const merged = (rounds: number): number => Math.ceil(rounds / mergedRounds);

/** The same steps and schedule in fewer rounds. */
function inLongerRounds({
  steps = 1,
  rounds,
  warmupRounds = 8,
  openEnded,
  trusted,
}: TaskSettings): TaskSettings {
  const floorRound = openEnded?.kind === 'cosine' && openEnded.floorRound;
  return {
    steps: mergedRounds * steps,
    ...(rounds && !trusted?.earlyStopping && { rounds: merged(rounds) }),
    warmupRounds: merged(warmupRounds),
    ...(floorRound && { openEnded: { ...openEnded, floorRound: merged(floorRound) } }),
  };
}

/** A language model keeps its rounds, whose steps take far longer than consensus. */
export const maskedRecipe = ({ shift: _, ...recipe }: TaskSettings, isOfText: boolean): TaskSettings => ({
  ...recipe,
  ...maskedDeltas,
  ...(!isOfText && inLongerRounds(recipe)),
});
