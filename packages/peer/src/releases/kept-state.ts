import type { Cid, RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { type OfferedState, partState } from '../parts/part-state.ts';
import { releasesIn } from './stored-releases.ts';

/** Selects a version of the shared model. The default is the latest round, or the best one that a converged run has agreed on. */
export interface StateChoice {
  /** The round with this peer's lowest validation loss so far. */
  readonly best?: boolean | undefined;
  /** This certified round instead of the newest; 0 is the initial model. */
  readonly round?: number | undefined;
  /** The newest one that enough founders have released. */
  readonly release?: boolean | undefined;
  /** Of a model with parts: the offered state of the part with this name, or `trunk` for the trunk alone. */
  readonly modelPart?: string | undefined;
  /** This peer's personal model, as `trainPersonal` stored it last. */
  readonly personal?: boolean | undefined;
}

export const isDefaultChoice = ({ best, round, release, modelPart, personal }: StateChoice): boolean =>
  !best && !release && !personal && (round ?? modelPart) === undefined;

/** A file with the shared model's parameters after a round. */
export interface KeptState {
  readonly round: number;
  readonly block: Cid;
  readonly tensors: Cid;
  readonly path: string;
  /** Where the state is not of the directory's own run. */
  readonly offered?: OfferedState['offered'];
}

function releasedState(store: Store, run: RunConfig): KeptState {
  const release = releasesIn(store, run).find(({ isValid }) => isValid);
  const path = release && store.evaluatedState(release.height);
  if (release && path !== undefined)
    return { round: release.height, block: release.block, tensors: release.tensors, path };
  const why = release
    ? `round ${release.height} is released, but this peer does not have its parameters. Ask a member that evaluated it.`
    : 'this run has no release yet. Founders create one with `murmur release`.';
  throw new PeerError(`${store.directory}: ${why}`, { code: 'no-release', directory: store.directory });
}

/**
 * Returns the stored parameters that a `StateChoice` selects by `best`, `release` or `modelPart`; `undefined` for the
 * latest round. Throws `PeerError` `no-best`, `no-release`, and `PartsError`.
 */
export function keptState(
  store: Store,
  run: RunConfig,
  { best = false, release = false, modelPart }: StateChoice,
): KeptState | undefined {
  const offered = modelPart === undefined ? undefined : partState(store, run, modelPart);
  if (offered) return offered;
  if (release) return releasedState(store, run);
  if (!best) return undefined;
  const state = store.bestState();
  if (state) return state;
  throw new PeerError(
    `${store.directory} has no best round. ` +
      'Only a peer that trains has one, from its validation split, after a few rounds. Omit --best to use the newest round.',
    { code: 'no-best', directory: store.directory },
  );
}
