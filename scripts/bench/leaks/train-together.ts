/** Peers of a run in one place: each has its own engine and data, and every round has a delta of each. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cid } from '@murmuration/base';
import { EngineError } from '@murmuration/base';
import { createEngine, type Engine, type EngineInit } from '@murmuration/engine';
import type { CreatedRun } from '@murmuration/peer';
import type { TrainProgress } from '@murmuration/training';
import { runFiles } from '../../../packages/peer/src/run-files.ts';
import { genesisState } from '../../../packages/protocol/src/ledger/genesis-state.ts';
import { blockAt, decide, peerOf } from '../../lab/ledger.ts';
import type { Observed, ObservedRound } from './observed.ts';

export interface Team {
  readonly created: CreatedRun;
  /** For the run's blobs and the engines. */
  readonly directory: string;
  /** What each peer trains on; their keys are `peerOf` of their numbers, and must be the run's founders. */
  readonly data: readonly (readonly string[])[];
  readonly rounds: number;
  /** Whatever else the engines of peers are asked for. */
  readonly engine: Partial<EngineInit>;
  /** Sees the peers' engines after a round, and how they trained in it; at the beginning as round 0. */
  onRound?(
    round: number,
    engines: readonly Engine[],
    trained: readonly TrainProgress[],
  ): Promise<void> | void;
  /** Sees them at the end: after the last round, or when all have spent what their promise allows. */
  onEnd?(engines: readonly Engine[]): Promise<void> | void;
}

function writeBlobs({ created, directory }: Team): (cid: Cid) => string {
  const folder = join(directory, 'blobs');
  mkdirSync(folder, { recursive: true });
  for (const [cid, bytes] of created.blobs) writeFileSync(join(folder, cid), bytes);
  return (cid) => join(folder, cid);
}

/** A round's work of a peer; nothing when what it has promised allows no more. */
async function trainOnce(engine: Engine, steps: number, round: number): Promise<TrainProgress | undefined> {
  try {
    return await engine.train({ steps, round });
  } catch (error) {
    if (error instanceof EngineError && error.code === 'budget-spent') return undefined;
    throw error;
  }
}

/** Makes the rounds, and gives what left the peers meanwhile. */
export async function trainTogether(team: Team): Promise<Observed> {
  const { created, directory, data, rounds, onRound } = team;
  const { run, runId, blobs } = created;
  const blobPath = writeBlobs(team);
  const engines: Engine[] = [];
  const seen: ObservedRound[] = [];
  try {
    for (const [index, paths] of data.entries())
      engines.push(
        await createEngine({
          run,
          runId,
          self: peerOf(index),
          threads: 1,
          niceness: 0,
          data: paths,
          ...runFiles(run, { blobPath }),
          graph: blobs.get(run.model.graph) ?? new Uint8Array(),
          directory: join(directory, `peer-${index}`),
          ...team.engine,
        }),
      );
    await Promise.all(engines.map((engine) => engine.open(blockAt(0))));
    await onRound?.(0, engines, []);
    let state = genesisState(run);
    for (let round = 0; round < rounds; round++) {
      const base = { base: blockAt(round), baseHeight: round };
      const trained = await Promise.all(engines.map((engine) => trainOnce(engine, run.round.steps, round)));
      const working = [...engines.keys()].filter((index) => trained[index]);
      if (working.length === 0) break;
      const offers = await Promise.all(
        working.map(async (index) => {
          const delta = await (engines[index] as Engine).encode(base);
          return { trainee: { index }, delta, sequence: round };
        }),
      );
      const sent = offers.map(({ trainee, delta }) => ({ ...delta, author: peerOf(trainee.index) }));
      const decided = decide(run, state, offers, round + 1);
      state = decided.state;
      const { execution } = decided;
      const deltas = new Map(sent.map(({ blob, bytes }) => [blob, bytes]));
      await Promise.all(
        engines.map(async (engine, index) => {
          const own = sent.filter(({ author }) => author === peerOf(index)).map(({ blob }) => blob);
          await engine.apply(blockAt(round + 1), execution, deltas, own);
          await engine.settle(blockAt(round + 1));
        }),
      );
      seen.push({ sent, execution });
      await onRound?.(
        round + 1,
        engines,
        trained.flatMap((progress) => progress ?? []),
      );
    }
    await team.onEnd?.(engines);
    return { created, rounds: seen };
  } finally {
    await Promise.all(engines.map((engine) => engine.close()));
  }
}
