import type { Cid, RunConfig } from '@murmuration/base';
import { isStatisticsOnly, originOf, rulesOutPrivacy } from '@murmuration/base';
import { isAtLeast } from '@murmuration/privacy';
import { checkInvitation, type Invitation, parseInvitation } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { checkCombination } from '../check-combination.ts';
import { checkJobRun } from '../check-jobs.ts';
import { invitationSetting } from '../connecting/stored-invitation.ts';
import { PeerError } from '../errors.ts';
import type { PeerListener } from '../events/listeners.ts';
import type { PeerConfig } from '../peer-config.ts';
import { checkAskedPrivacy } from '../privacy/asked-privacy.ts';
import { checkRunSites } from '../sums/check-sites.ts';
import { checkRunPlan } from '../sums/plan-approval.ts';

export interface EntryInit {
  readonly runId: Cid;
  readonly config: PeerConfig;
  readonly store: Pick<Store, 'identity' | 'getSetting'>;
  /** What it promised to the people in its data the last time. */
  readonly privacyBefore: PeerConfig['privacy'];
  /** Called before anything is learned by a new promise: a peer that is killed then has not forgotten it. */
  promise(): void;
  onPrivacyRuledOut(): void;
}

function tellPrivacy(init: EntryInit, onEvent: PeerListener): void {
  const { privacy: guarantee } = init.config;
  const { privacyBefore: before } = init;
  const isSame =
    guarantee && before ? isAtLeast(guarantee, before) && isAtLeast(before, guarantee) : guarantee === before;
  if (isSame) return;
  if (guarantee) init.promise();
  onEvent({ kind: 'privacy', guarantee, before });
}

function checkPatience({ founders }: RunConfig, { config, store }: EntryInit): void {
  if (config.patience !== null && !founders.includes(store.identity.peer))
    throw new PeerError(
      "patience: early stopping needs a founder's peer, because only founders can change the end of a run.",
      { code: 'bad-settings' },
    );
}

/** Any host may sign for its own pool, and only that host can tell whether the signature counts. */
function problemOf(invitation: Invitation, run: RunConfig, runId: Cid): string | undefined {
  if (!run.pools || invitation.role !== 'guest')
    return checkInvitation(invitation, run, runId, verifySignature);
  const signers = {
    ...run,
    founders: invitation.signatures.map(({ founder }) => founder),
    invitationSignatures: 1,
  };
  return checkInvitation(invitation, signers, originOf({ run, runId }), verifySignature);
}

function checkOwnInvitation(run: RunConfig, { runId, store }: EntryInit, invitation: Invitation): void {
  const { peer } = store.identity;
  const problem =
    invitation.guest === peer ? problemOf(invitation, run, runId) : `invitation for ${invitation.guest}`;
  if (problem)
    throw new PeerError(
      `Peer ${peer} cannot use an ${problem}. Ask a founder of this run for a valid invitation.`,
      { code: 'bad-invitation' },
    );
}

/** Throws `PeerError` for options that the run rules out. It needs only the settings, so it precedes the model's download. */
export function checkOptions(run: RunConfig, init: Pick<EntryInit, 'config' | 'onPrivacyRuledOut'>): void {
  if (rulesOutPrivacy(run)) init.onPrivacyRuledOut();
  checkJobRun(run, init.config);
  checkRunSites(run, init.config);
  checkCombination(init.config, run);
}

/** Throws `PeerError` unless the peer's other settings and its invitation fit the run. Saves and reports a changed privacy guarantee. */
export function checkEntry(run: RunConfig, init: EntryInit, onEvent: PeerListener): void {
  checkRunPlan(run, init.config);
  checkPatience(run, init);
  checkAskedPrivacy(run, init.config);
  tellPrivacy(init, onEvent);
  const bytes = init.store.getSetting(invitationSetting);
  const invitation = bytes && parseInvitation(bytes);
  if (invitation) checkOwnInvitation(run, init, invitation);
  if (run.sites)
    onEvent({ kind: 'sites', sites: run.sites, ...(isStatisticsOnly(run) && { training: false }) });
}
