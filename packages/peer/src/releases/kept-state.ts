import type { Cid, RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { type OfferedState, partState } from '../parts/part-state.ts';
import { releasesIn } from './stored-releases.ts';

/** Which state of the common model is meant; the newest unless one of these is. */
export interface StateChoice {
  /** The best round so far on the held-out data of the folder's peer. */
  readonly best?: boolean | undefined;
  /** This certified round instead of the newest; 0 is the initial model. */
  readonly round?: number | undefined;
  /** The newest one that enough founders have released. */
  readonly release?: boolean | undefined;
  /** Of a model with parts: the offered state of the part with this name, or `trunk` for the trunk alone. */
  readonly modelPart?: string | undefined;
}

/** θ after a round, as a file. */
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

/** The state that is chosen, unless that is the newest. Throws `PeerError` `no-best`, `no-release`, and `PartsError`. */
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
