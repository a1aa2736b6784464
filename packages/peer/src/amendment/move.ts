import { join } from 'node:path';
import { type Cid, encodeRunConfig, type RunConfig, runIdOf } from '@murmuration/base';
import { encodeState, genesisState } from '@murmuration/protocol';
import type { Successor } from '@murmuration/session';
import { importBlob, type Store, verifyBlob } from '@murmuration/store';
import { flushFolderSync, removeMatching, removeTree } from '@murmuration/system';
import { loadExclusions, saveStatements } from '../connecting/stored-exclusions.ts';
import { invitationSetting, invitedRoleIn } from '../connecting/stored-invitation.ts';
import type { PeerError } from '../errors.ts';
import { pruneEarlierRuns } from '../pruning/prune-ledger.ts';
import { withLateExclusions } from './late-exclusions.ts';
import { stagedFolder, stagedPath, stageRound } from './own-amendment.ts';

/** Settings and commands that are about one run's ledger. */
const lapsed = [
  'ledger-base',
  'opening*',
  'run-end',
  'releases',
  'own-results',
  'agreed-results',
  'early-stopping',
];
const lapsedCommands = ['ending', 'exclusions', 'releases'];

/** A peer that cannot compute them downloads them afterwards. */
async function keepParameters(store: Store, round: number, tensors: Cid): Promise<void> {
  const path = stagedPath(store, round);
  if (await verifyBlob({ blobPath: () => path }, tensors)) return void (await importBlob(store, { path }));
  const written = await stageRound(store, round).catch((error: PeerError) => {
    if (error.code !== 'no-round') throw error;
  });
  if (written === tensors) await importBlob(store, { path });
}

/** `isLinked`: the invitation and the trusted block are those of a link to a later run. */
export async function moveStore(
  store: Store,
  run: RunConfig,
  successor: Successor,
  isLinked: boolean,
): Promise<void> {
  const { height, tensors, back } = successor.follows;
  const [runId, keptRound] = [runIdOf(successor), back ?? height - 1];
  store.pinBlob(runId);
  await store.putBlob(runId, encodeRunConfig(successor));
  if (store.hasBlob(run.model.graph)) await keepParameters(store, keptRound, tensors);
  store.forgetRounds(keptRound);
  const exclusions = loadExclusions(store, run);
  // They must survive a crash after their command's file is gone.
  saveStatements(store, exclusions);
  removeMatching(store.directory, (name) => lapsedCommands.includes(name));
  removeMatching(join(store.directory, stagedFolder), (name) => /^round-\d+(\..*tmp)?$/.test(name));
  if (back !== undefined) removeTree(join(store.directory, 'engine', 'trainer'));
  flushFolderSync(store.directory);
  const isInvitedVolunteer = run.pools && successor.pools && invitedRoleIn(store) === 'guest';
  store.atomically(() => {
    pruneEarlierRuns(store, run);
    saveStatements(store, withLateExclusions(store, exclusions, successor));
    store.moveTo({
      runId,
      height,
      keptRound,
      lapsed: isLinked
        ? lapsed
        : [...lapsed, ...(isInvitedVolunteer ? [] : [invitationSetting]), 'checkpoint'],
    });
    store.putState(height, encodeState(genesisState(successor)));
    if (run.follows && ![tensors, run.initial.tensors].includes(run.follows.tensors))
      store.unpinBlob(run.follows.tensors);
  });
}
