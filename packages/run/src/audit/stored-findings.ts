import { runDigest } from '@murmuration/base';
import { storedTranscripts } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { type Findings, openTranscript, readSums, SecureError, summedDataOf } from '@murmuration/secure';
import { openStore, type Store, verifySignature } from '@murmuration/store';
import { runOf } from '../run-of.ts';

/**
 * Checks the signatures of a peer's secure sums, repeats the additions, and derives each query from the sums before it.
 * `undefined` for a run without exact sums. Throws `SecureError`.
 */
export async function storedFindings(
  store: Store,
): Promise<(Findings & { readonly sums: number }) | undefined> {
  const { run, runId } = await runOf(store);
  const { sites } = run;
  const data = summedDataOf(run);
  if (!sites || !data) return undefined;
  const consortium = { run: runDigest(runId), sites, verify: verifySignature };
  const sums = storedTranscripts(store).map((transcript) => openTranscript(consortium, transcript));
  if (sums.some(({ step }, at) => step !== at))
    throw new SecureError('The stored sums are out of order. Restore the data directory from a backup.', {
      code: 'bad-message',
    });
  const findings = readSums(data, sums);
  const { model } = findings;
  const [entry] = model ? store.entries(model.round, 1) : [];
  if (model && entry?.height === model.round && readLedgerEntry(entry.bytes, runId).tensors !== model.tensors)
    throw new SecureError(
      `The summed metrics are not of the model that this peer's ledger has for round ${model.round}. Compare the sites' state roots with \`murmur verify\`.`,
      { code: 'bad-message' },
    );
  return { ...findings, sums: sums.length };
}

/** How many secure sums are valid and which are still to come, or what is wrong with them. */
export type SumsVerdict =
  { readonly valid: number; readonly pending: Findings['pending'] } | { readonly fault: string };

export async function verifySums(directory: string): Promise<SumsVerdict> {
  using store = openStore({ directory, readOnly: true });
  try {
    const { sums = 0, pending = [] } = (await storedFindings(store)) ?? {};
    return { valid: sums, pending };
  } catch (error) {
    if (!(error instanceof SecureError)) throw error;
    return { fault: error.message };
  }
}
