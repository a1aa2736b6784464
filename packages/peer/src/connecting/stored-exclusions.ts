/** Where a folder keeps who is excluded: what its peer has heard in a setting, and what its owner has signed in a file. */
import { encodeCbor, type PeerId, type RunConfig, runIdOf } from '@murmuration/base';
import { Exclusions } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { readCommand } from '../commands/commands.ts';
import { getList } from '../json-settings.ts';

const statementsSetting = 'exclusions';
const peersSetting = 'excluded-peers';

/** Loads the exclusion statements that a peer has received or signed. The peer may be running. */
export function loadExclusions(store: Pick<Store, 'getSetting' | 'directory'>, run: RunConfig): Exclusions {
  const exclusions = new Exclusions({ run, runId: runIdOf(run), verify: verifySignature });
  const statements = getList(store, statementsSetting);
  for (const bytes of [...statements, ...(readCommand(store.directory, 'exclusions') ?? [])])
    exclusions.take(bytes);
  return exclusions;
}

export const saveStatements = (store: Pick<Store, 'putSetting'>, exclusions: Exclusions): void =>
  store.putSetting(statementsSetting, encodeCbor(exclusions.statements()));

export function saveExclusions(store: Pick<Store, 'putSetting'>, exclusions: Exclusions): void {
  saveStatements(store, exclusions);
  store.putSetting(peersSetting, encodeCbor(exclusions.peers()));
}

/** Returns the peer's saved list of excluded peers. */
export function excludedPeers(store: Pick<Store, 'getSetting'>): readonly PeerId[] {
  return getList<PeerId>(store, peersSetting);
}
