/**
 * R606: What an amended run takes from its predecessor's checkpoint. θ is that of its own genesis, and unsent work is
 * dropped. The counters and the position in the data continue. So does the optimizer, unless rounds may have been undone.
 */
import type { RunConfig } from '@murmuration/base';
import type { RunModel, TrainingState } from '@murmuration/training';
import type { CheckpointFile } from '../disk/checkpoint-file.ts';
import { type Bookmarks, restoreCounters, restoreEngine } from './engine-checkpoint.ts';
import { continueAfter } from './last-delta.ts';

/** `state` is fresh, and `toGenesis` puts its θ at the genesis block. */
export function inheritCheckpoint(
  loaded: CheckpointFile,
  state: TrainingState,
  { run, runModel, toGenesis }: { readonly run: RunConfig; readonly runModel: RunModel; toGenesis(): void },
): Bookmarks {
  const { head, counters } = state;
  const continues = loaded.run === run.follows?.run && run.follows.back === undefined;
  const { samplerPosition } = continues ? restoreEngine(loaded, state) : restoreCounters(loaded, counters);
  if (continues) toGenesis();
  head.applied = [];
  state.withheld = undefined;
  if (!counters.terms) counters.stepsWithoutNoise += counters.stepsSinceEncode;
  Object.assign(counters, { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0 });
  continueAfter({ counters, samplerPosition, blobs: [] }, state, runModel);
  return { samplerPosition, disowned: [] };
}
