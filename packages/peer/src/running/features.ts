import { attachAmendments } from '../amendment/amendments.ts';
import { type Admission, attachAdmission } from '../connecting/admission.ts';
import { ClassOrderCheck } from '../connecting/class-order.ts';
import { attachFiles } from '../files/attach-files.ts';
import { hasContributed } from '../ledger/has-contributed.ts';
import { attachKeepAwake } from '../limits/keep-awake.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { attachUnenforcedLimits } from '../limits/unenforced-limits.ts';
import { attachChoice, type ChoiceInit } from '../memorizing/attach-choice.ts';
import { attachNicknames } from '../nicknames/nickname-notices.ts';
import { OwnKeeper } from '../parts/own-keeper.ts';
import { trainsWith } from '../peer-config.ts';
import { PoolLink } from '../pool/pool-link.ts';
import { attachPrivacy } from '../privacy/attach-privacy.ts';
import { hasHadPrivacy } from '../privacy/protected-data.ts';
import { attachBudgets } from '../privacy/spent-budgets.ts';
import { attachReleases } from '../releases/release-notices.ts';
import { attachLaterRounds, type LaterRoundsInit } from '../restoring/later-rounds.ts';
import { attachAbsence } from '../session/absent-peers.ts';
import { attachAbsentSites } from '../session/absent-sites.ts';
import { attachEnd } from '../session/attach-end.ts';
import { attachJobs } from '../session/attach-jobs.ts';
import { attachEvents } from '../session/engine-events.ts';
import { LedgerWatch } from '../session/ledger-watch.ts';
import { attachRoundMetrics } from '../session/round-metrics.ts';
import { attachEvaluation } from '../session/run-evaluation.ts';
import { attachTestimony } from '../session/testimony-notes.ts';
import { attachUnfinished } from '../session/unfinished-authors.ts';
import { attachSums } from '../sums/attach-sums.ts';
import type { FrozenRowsInit } from '../sums/frozen-rows.ts';
import { attachWithdrawals } from '../withdrawal/attach-withdrawals.ts';
import type { PeerScope, ProcessAttachment } from './attachment.ts';

/** They keep nothing beyond an engine. Events come last, so that a listener finds stored what they report. */
const engineFeatures: readonly ProcessAttachment[] = [
  { onEngine: (scope) => new LedgerWatch(scope) },
  { onEngine: attachPrivacy },
  { onEngine: attachTestimony },
  { onEngine: attachEnd },
  { onEngine: attachEvaluation },
  { onEngine: attachAbsence },
  { onEngine: attachUnfinished },
  { onEngine: attachRoundMetrics },
  { onEngine: attachEvents },
];

/** In the order of their notices: an exchange that is too large drops the last ones. */
export const attachFeatures = (
  init: FrozenRowsInit & ChoiceInit & LaterRoundsInit,
  peer: PeerScope,
  admission: Admission,
  rest: Pick<LimitsWatch, 'note'>,
): readonly ProcessAttachment[] => [
  attachAmendments(peer),
  ...engineFeatures,
  attachChoice(init, peer),
  attachFiles(peer),
  attachJobs(rest),
  attachAdmission(admission, peer),
  attachSums(init, peer),
  attachReleases(peer),
  attachBudgets(peer),
  { onRun: attachAbsentSites },
  attachClassOrder(peer),
  new OwnKeeper(peer),
  attachWithdrawals(init.runId, peer),
  attachNicknames(init.runId, admission, peer),
  new PoolLink(peer),
  attachLaterRounds(init, peer, rest),
  ...(trainsWith(peer.config) ? [attachUnenforcedLimits(peer), attachKeepAwake(peer)] : []),
];

function attachClassOrder(peer: PeerScope): ProcessAttachment {
  const { config, store, settings } = peer;
  const [self, heightAtStart] = [store.identity.peer, store.lastHeight() ?? 0];
  return new ClassOrderCheck(
    { self, sends: () => trainsWith(config) && !config.privacy && !config.sites && !hasHadPrivacy(store) },
    {
      ...peer,
      // An observer's labels train nothing.
      founders: () => (trainsWith(config) ? (settings()?.founders ?? []) : []),
      hasContributed: () => hasContributed(store, self, heightAtStart),
    },
  );
}
