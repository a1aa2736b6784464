/** Where training gets its public randomness. Every peer can compute these seeds, so nothing secret may follow from them. */
import type { Cid } from './digest.ts';
import { originOf } from './run-lineage.ts';
import type { RunConfig } from './run-schema.ts';

interface NamedRun {
  readonly run: Pick<RunConfig, 'follows' | 'seed'>;
  readonly runId: Cid;
}

interface PeerSeeds {
  /** Of the order of its samples, its study questions and its tag. */
  readonly samples: string;
  /** Of dropout, the KL loss's samples and an external trainer. */
  readonly steps: string;
  /** Of what it generates for absent peers. */
  readonly draws: string;
}

/** The seed of a new run's random weights. Unless the founder chose one, it is `fresh`. */
export const weightsSeedOf = ({ seed }: { readonly seed?: number | undefined }, fresh: string): string =>
  seed === undefined ? fresh : `weights ${seed}`;

/** The seed of the validation split, which all peers share, and which amendments keep. */
export const splitSeedOf = (named: NamedRun): string =>
  named.run.seed ? `split ${named.run.seed.value}` : originOf(named);

/** No two peers of a run share one. A repeated run has a new founder's key, so a chosen seed leaves that one id out. */
export function peerSeedsOf({ run, runId, self }: NamedRun & { readonly self: string }): PeerSeeds {
  if (!run.seed)
    return { samples: `${originOf({ run, runId })}/${self}`, steps: `${runId}/${self}`, draws: self };
  const seed = `${run.seed.value}/${self === run.seed.founder ? 'founder' : self}`;
  return { samples: seed, steps: seed, draws: seed };
}
