import { digestOfCid } from '@murmuration/base';
import { storedTranscripts } from '@murmuration/peer/internal';
import { type Findings, openTranscript, readSums, SecureError } from '@murmuration/secure';
import { type Store, verifySignature } from '@murmuration/store';
import { runOf } from '../run-of.ts';

/**
 * Checks the signatures of a peer's secure sums, repeats the additions, and derives each query from the sums before it.
 * `undefined` for a run without sites. Throws `SecureError`.
 */
export async function storedFindings(
  store: Store,
): Promise<(Findings & { readonly sums: number }) | undefined> {
  const { run, runId } = await runOf(store);
  const { sites, data } = run;
  if (!sites || data.kind !== 'table') return undefined;
  const consortium = { run: digestOfCid(runId), sites, verify: verifySignature };
  const sums = (await storedTranscripts(store)).map((transcript) => openTranscript(consortium, transcript));
  if (sums.some(({ step }, at) => step !== at))
    throw new SecureError('The stored sums are out of order. Restore the data directory from a backup.', {
      code: 'bad-message',
    });
  return { ...readSums(data, sums), sums: sums.length };
}
