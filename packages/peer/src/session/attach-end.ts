import { second } from '@murmuration/base';
import { eventOfReport } from '../events/event-of-report.ts';
import { keepAgreedModel, restoresBest } from '../history/agreed-round.ts';
import { recordWithdrawal } from '../memorizing/past-choices.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { earlyStoppingOf } from './early-stopping.ts';
import { EndWatch } from './end-watch.ts';
import { isBestOutdated, namedBest } from './named-best.ts';
import { OfflineTraining, trainsOffline } from './offline-training.ts';
import { watchOwnText } from './own-text-watch.ts';
import { plannedStoppingOf } from './planned-stopping.ts';
import { ProbeWatch, withdrawnCount } from './probe-watch.ts';

/** Validation, early stopping and the run's end, which also bound training without a quorum. */
export function attachEnd(scope: EngineScope): EngineAttachment {
  const { run, config, measures, state, store, life, view, loop } = scope;
  const probe = run.probe && scope.trains && scope.data ? new ProbeWatch(scope) : undefined;
  const planned = probe ?? plannedStoppingOf(run, state);
  const early = planned
    ? undefined
    : earlyStoppingOf({ ...scope, dataRevision: scope.data?.revision }, state, store);
  const stopping = planned ?? early;
  const onReciting = (isStopped: boolean): void => {
    if (isStopped) recordWithdrawal(store);
    scope.rest.note({ reason: 'recites' }, isStopped);
  };
  const ownText = watchOwnText(scope, state, { ...scope, onReciting });
  const offline = trainsOffline(scope) ? new OfflineTraining({ ...scope, stopping, ownText }) : undefined;
  const studies = state.documents?.training?.study !== undefined;
  // Memorizing raises the validation loss, and a private peer's must not leave.
  const goesByLoss = !studies && !config.memorize && !config.privacy;
  const end = new EndWatch(
    { config, run, measures, samples: run.data, studies },
    {
      ...scope,
      stopping,
      ownText,
      // With a full disk, commands recompute it.
      keepResult: restoresBest(run) ? () => keepAgreedModel(store, run).catch(() => undefined) : undefined,
      onFinal() {
        if (!early || !goesByLoss || !isBestOutdated(store)) return;
        early.reopen();
        scope.wake();
      },
      isBusy: () => loop().isBusy || probe?.isStale === true,
      post: (event) => loop().post(event),
      // A measurement may outlast the session.
      onEvent: (event) => life.signal.aborted || scope.onEvent(event),
    },
  );
  return {
    ports: { offlineStepsMax: () => offline?.stepsMax, ...(probe && { trainer: probe.trainer }) },
    conditions: {
      idle: () => end.isIdle || end.isStopped || offline?.isChecking === true,
      offline: () => offline?.stepsMax !== undefined,
      finished: () => stopping?.isUnfinished === false,
      converged: () => end.hasConverged,
      over: () => view().phase === 'ended' || (end.hasConverged && end.isIdle),
      measuringFinal: () => end.isMeasuringFinal,
    },
    status: () => ({ ...end.status, ...offline?.status, ...probe?.status }),
    look() {
      offline?.look();
      void probe?.look().catch(life.fail);
      void end.look(scope.wantedEnd()).catch(life.fail);
    },
    onProgress: ({ step }) => void offline?.noteStep(step).catch(life.fail),
    onStarted: () => end.measureStart(),
    async onSettled(block) {
      if (probe) await probe.refresh(block.id);
      await end.settled(block);
    },
    onBudgetSpent: () => planned?.noteSpent(),
    onReport(report) {
      const event = report.kind === 'ended' && eventOfReport(report, scope.self);
      if (event) end.tellEnded(event);
    },
    onAnnounce(delta) {
      const { steps, tokens } = delta;
      const { tokensPerSecond: speed, stepsPerSecond } = scope.progress() ?? {};
      // A private peer's tokens per second depend on its data, so they must not decide how long validation takes.
      if (speed) end.measureStart((stepsPerSecond ? steps / stepsPerSecond : tokens / speed) * second);
      offline?.noteDelta(delta);
      const improving = end.announce(delta);
      if (improving === undefined) return undefined;
      const now = { improving, round: view().head.height + 1, revision: scope.data?.revision };
      const best = goesByLoss ? namedBest(scope, now) : undefined;
      return { improving, ...(best && { best }), ...(probe?.withdraws && { text: withdrawnCount }) };
    },
  };
}
