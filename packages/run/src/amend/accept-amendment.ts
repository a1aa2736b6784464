import { decodeRunConfig } from '@murmuration/base';
import { readStore } from '@murmuration/store';
import type { AmendmentPlan } from '../audit/amendment-plan.ts';
import { badOption, RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';

/** The options of `acceptAmendment`. */
export interface AcceptOptions {
  /** The data directory; a running peer moves to the successor run immediately. */
  readonly directory: string;
  confirm(plan: AmendmentPlan): Promise<boolean>;
}

/** Records the owner's consent to a peer's pending amendment. Throws `RunError` `bad-option`, `not-confirmed`. */
export async function acceptAmendment({ directory, confirm }: AcceptOptions): Promise<AmendmentPlan> {
  const { lastStatus, noteAmendment } = await import('@murmuration/peer');
  const { reviewOf } = await import('./review.ts');
  return readStore(directory, async (store) => {
    const { run, runId } = await runOf(store);
    const pending = lastStatus(store)?.status.amendment;
    const [accepted] = pending?.needs === 'consent' ? pending.successors : [];
    const settings = accepted && accepted !== runId && (await store.getBlob(accepted));
    if (!settings)
      throw badOption(
        `No amendment needs consent in ${directory}. \`murmur status\` shows what its peer waits for.`,
      );
    const plan = reviewOf(store, run, decodeRunConfig(settings), store.lastHeight() ?? 0);
    if (!(await confirm(plan))) throw new RunError('Nothing was accepted.', { code: 'not-confirmed' });
    noteAmendment(directory, { run: runId, accepted });
    return plan;
  });
}
