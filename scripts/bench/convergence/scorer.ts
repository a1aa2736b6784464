/** Members that score each other's deltas, as peers of a run with `scores` do. */
import type { Cid } from '@murmuration/base';
import type { ScoredDelta } from '@murmuration/delta';
import type { Execution, Scores } from '@murmuration/protocol';
import { DeltaScores } from '../../../packages/peer/src/session/delta-scores.ts';
import { peerOf } from '../../lab/ledger.ts';
import type { Trainee, World } from './world.ts';

export interface Scorer {
  /** What it says with its next contribution: each measurement once. */
  take(): Scores | null;
  /** Every peer hears of every block; `blobs` has the deltas of the last ones. */
  settled(execution: Execution, blobs: ReadonlyMap<Cid, Uint8Array>): Promise<void>;
}

/** `lie` is what a liar says in place of the effects that it measured. */
export function createScorer(
  { reader, setting: { run } }: World,
  { index, engine }: Trainee,
  lie?: (deltas: readonly ScoredDelta[]) => number[],
): Scorer {
  let blobs: ReadonlyMap<Cid, Uint8Array> = new Map();
  let said: Scores | null = null;
  const peer = new DeltaScores(
    { run, self: peerOf(index), config: { data: ['text'], role: 'guest', privacy: null } },
    {
      engine: {
        async scoreDeltas(deltas, bytes) {
          const effects = await engine.scoreDeltas(deltas, bytes);
          return lie ? lie(deltas) : effects;
        },
      },
      store: { getBlob: async (blob) => blobs.get(blob) },
      onScores: (scores) => {
        said = scores;
      },
    },
  );
  return {
    take() {
      const scores = said;
      said = null;
      return scores;
    },
    async settled(execution, known) {
      blobs = known;
      reader.noteBlock(execution);
      await peer.settled({ height: execution.height, execution }, execution.height);
    },
  };
}
