import { isStatisticsOnly, runDigest } from '@murmuration/base';
import { StepSums, stepExtras, summedDataOf } from '@murmuration/secure';
import { verifySignature } from '@murmuration/store';
import { lingerMs, newcomerLingerMs } from '../defaults.ts';
import { isSpent } from '../limits/peer-limits.ts';
import { trainsWith } from '../peer-config.ts';
import { checkSiteSize } from '../policy/check-policy.ts';
import { readPolicy } from '../policy/policy.ts';
import { sizeOfSite } from '../policy/site-size.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { FrozenRows, type FrozenRowsInit } from './frozen-rows.ts';
import { attachMasks } from './masked-training.ts';
import { siteWarnings } from './site-warnings.ts';
import { exchangeSteps } from './step-exchange.ts';
import { Study } from './study.ts';

const never = new Promise<void>(() => undefined);
const noSteps = { absent: [], spent: [], missing: [], changed: () => never };

/** Secure aggregation, in a run with sites: the masked steps of training, and the exact sums of a study. */
export const attachSums = (init: FrozenRowsInit, peer: PeerScope): ProcessAttachment => ({
  onRun(scope) {
    const { run, runId, network, life } = scope;
    const { sites } = run;
    if (!sites) return undefined;
    const rows = trainsWith(peer.config) ? new FrozenRows(init) : undefined;
    const steps = new StepSums(
      { run: runDigest(runId), sites, verify: verifySignature },
      run.initial.parameters + stepExtras,
      rows && peer.store.identity,
    );
    const trains = !isStatisticsOnly(run);
    let study: Study | undefined;
    /** Of a run without training. */
    let hasEnded = false;
    /** Whether a peer that is not connected may come for the last sum. */
    let isAwaited = false;
    return {
      onEngine: (engine) =>
        rows && engine.trains
          ? attachMasks(engine, { sums: steps, approveAnswer: () => rows.approveAnswer() })
          : undefined,
      async checkEngine(engine, state) {
        const [policy, size] = [readPolicy(peer.store.directory), sizeOfSite(state)];
        if (policy) checkSiteSize(policy, size);
        await rows?.check(await engine.rowsDigest());
        return siteWarnings(size, policy, scope, peer.store);
      },
      ...(trains && { beforeFirstSession: () => exchangeSteps(steps, network, life.fail) }),
      async afterFirstSession() {
        const components = { ...peer, network, signal: life.signal, rows, steps: trains ? steps : noSteps };
        study = new Study({ runId, data: summedDataOf(run), sites }, components);
        isAwaited = study.status.complete;
        study.look();
      },
      notices: {
        list: () => study?.exchange.list() ?? [],
        take: (from, notices) => study?.exchange.take(from, notices) ?? true,
      },
      blobs: () => study?.exchange.blobs,
      status() {
        if (trains) return study && { secure: study.status };
        const secure = study?.status ?? { sites: sites.length, sums: 0, complete: false, missing: [] };
        return {
          secure: { ...secure, training: false },
          rounds: 0,
          ...(secure.complete && { phase: 'ended' }),
        };
      },
      isOver: () => hasEnded,
      look: () => study?.look(),
      handle(event) {
        if (event.kind === 'summed') peer.saveStatus('soon');
        if (event.kind === 'status' && isSpent(event.status.rests)) steps.announceSpent();
        if (trains || hasEnded) return;
        if (event.kind === 'disconnected' && !study?.status.complete) isAwaited = true;
        if (event.kind === 'summed' && !event.complete) isAwaited = false;
        if (event.kind !== 'status' || event.status.phase !== 'ended') return;
        hasEnded = true;
        peer.onEvent({ kind: 'ended', round: 0, stateRoot: event.status.stateRoot });
      },
      lingerMs() {
        if (study && !study.status.complete) return Number.POSITIVE_INFINITY;
        if (study?.exchange.isAhead) return newcomerLingerMs;
        return isAwaited ? lingerMs : 0;
      },
    };
  },
});
