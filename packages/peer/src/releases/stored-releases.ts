/** Where a folder keeps which states founders have released: what its peer has heard in a setting, and its owner's in a file. */
import { encodeCbor, type RunConfig, runIdOf } from '@murmuration/base';
import { areNear, type ReleasedState, ReleasedStates, readLedgerEntry } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { readCommand } from '../commands/commands.ts';
import { getList } from '../json-settings.ts';
import { knownResults } from './known-results.ts';

const setting = 'releases';

type ReadStore = Pick<Store, 'getSetting' | 'directory' | 'entries'>;

/** Loads the release statements that a peer has received or signed. The peer may be running. */
export function loadReleases(store: Omit<ReadStore, 'entries'>, run: RunConfig): ReleasedStates {
  const releases = new ReleasedStates({ run, runId: runIdOf(run), verify: verifySignature });
  for (const bytes of [...getList(store, setting), ...(readCommand(store.directory, 'releases') ?? [])])
    releases.take(bytes);
  return releases;
}

export const saveReleases = (store: Pick<Store, 'putSetting'>, releases: ReleasedStates): void =>
  store.putSetting(setting, encodeCbor(releases.statements()));

/** Whether the ledger of a folder has this state, and no other results for it. */
export function isInLedger(store: ReadStore, run: RunConfig, release: ReleasedState): boolean {
  const { height, block, tensors, values } = release;
  const [entry] = store.entries(height, 1);
  if (entry?.height !== height) return false;
  const round = readLedgerEntry(entry.bytes, runIdOf(run));
  const found = knownResults(store).agreed.find((results) => results.height === height);
  return round.id === block && round.tensors === tensors && (!found || areNear(values, found.values));
}

/** Returns the releases whose rounds are in the stored ledger, newest first. */
export const releasesIn = (store: ReadStore, run: RunConfig): readonly ReleasedState[] =>
  run.evaluation
    ? loadReleases(store, run)
        .list()
        .filter((release) => isInLedger(store, run, release))
    : [];
