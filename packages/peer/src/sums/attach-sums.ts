import { runDigest } from '@murmuration/base';
import { StepSums, stepExtras, summedDataOf } from '@murmuration/secure';
import { verifySignature } from '@murmuration/store';
import { newcomerLingerMs } from '../defaults.ts';
import { isSpent } from '../limits/peer-limits.ts';
import { trainsWith } from '../peer-config.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { FrozenRows, type FrozenRowsInit } from './frozen-rows.ts';
import { exchangeSteps } from './step-exchange.ts';
import { Study } from './study.ts';

/** Secure aggregation, in a run with sites: the masked steps of training, and the exact sums of a study. */
export const attachSums = (init: FrozenRowsInit, peer: PeerScope): ProcessAttachment => ({
  onRun({ run, runId, network, life }) {
    const { sites } = run;
    if (!sites) return undefined;
    const rows = trainsWith(peer.config) ? new FrozenRows(init) : undefined;
    const steps = new StepSums(
      { run: runDigest(runId), sites, verify: verifySignature },
      run.initial.parameters + stepExtras,
      rows && peer.store.identity,
    );
    let study: Study | undefined;
    return {
      extension: {
        masking: rows && { sums: steps, approveAnswer: () => rows.approveAnswer() },
        checkEngine: async (engine) => rows?.check(await engine.rowsDigest()),
      },
      beforeFirstSession: () => exchangeSteps(steps, network, life.fail),
      async afterFirstSession() {
        const components = { ...peer, network, signal: life.signal, rows, steps };
        study = await Study.open({ runId, data: summedDataOf(run), sites }, components);
        study.look();
      },
      notices: {
        list: () => study?.exchange.list() ?? [],
        take: (from, notices) => study?.exchange.take(from, notices) ?? true,
      },
      blobs: () => study?.exchange.blobs,
      status: () => study && { secure: study.status },
      look: () => study?.look(),
      handle(event) {
        if (event.kind === 'summed') peer.saveStatus('soon');
        if (event.kind === 'status' && isSpent(event.status.rests)) steps.announceSpent();
      },
      lingerMs() {
        if (study && !study.status.complete) return Number.POSITIVE_INFINITY;
        return study?.exchange.isAhead ? newcomerLingerMs : 0;
      },
    };
  },
});
