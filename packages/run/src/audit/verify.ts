import type { Cid, RunConfig } from '@murmuration/base';
import type { LedgerSource, LedgerVerdict } from '@murmuration/peer';
import { processUsing } from '@murmuration/store';
import type { RunLink } from '../join/run-link.ts';
import type { SumsVerdict } from './stored-findings.ts';
import type { VerifiedAmendment } from './verify-amendments.ts';

/** The source of a ledger: a data directory, whose peer may be running, or the peers of a link. */
export type LedgerPlace = { readonly directory: string } | { readonly link: RunLink };

/** The options of `verify`. */
export type VerifyOptions = LedgerPlace & {
  /** `false` trusts the certificates instead of recomputing the parameters from the deltas. */
  readonly parameters?: boolean;
  /** With a link, `false`: do not look for peers on the local network. */
  readonly mdns?: boolean;
  /** Called with each block that was checked, and the newest one where that is known. */
  onProgress?(height: number, newest: number | undefined): void;
};

/** The result of `verify`: the verified state, and the first invalid block, if any. */
export interface Verification extends LedgerVerdict {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** The valid ones that lead to this run, the oldest first. Except for `fault`, the other fields are of this run. */
  readonly amendments?: readonly VerifiedAmendment[];
  /** Of a run with secure aggregation, where a directory is verified. */
  readonly sums?: SumsVerdict;
}

async function openSource(options: VerifyOptions): Promise<LedgerSource> {
  const { openRemoteLedger, openStoredLedger } = await import('@murmuration/peer');
  if ('directory' in options) return openStoredLedger(options.directory);
  const { runId, amended, peers, secret } = options.link;
  return openRemoteLedger({ runId, amended, peers, secret, mdns: options.mdns });
}

/**
 * Verifies a ledger from its first block: structure, signatures, certificates and, where deltas are available, the
 * parameters. An invalid block is returned as `fault`, not thrown.
 */
export async function verify(options: VerifyOptions): Promise<Verification> {
  const { parameters, onProgress } = options;
  const { verifyLedger } = await import('@murmuration/peer');
  const grows = !('directory' in options) || processUsing(options.directory) !== undefined;
  const source = await openSource(options);
  try {
    const how: Parameters<typeof verifyLedger>[1] = {
      ...(parameters !== undefined && { replay: parameters }),
      onProgress: ({ height }) => onProgress?.(height, source.height),
    };
    const chain =
      source.chain && (await (await import('./verify-amendments.ts')).verifyAmendments(source, how));
    const verdict = await verifyLedger(source, how);
    const { verifySums } = await import('./stored-findings.ts');
    const sums = source.run.sites && 'directory' in options && (await verifySums(options.directory));
    return {
      run: source.run,
      runId: source.runId,
      ...withLooseEnd(verdict, grows),
      ...chain,
      ...(sums && { sums }),
    };
  } finally {
    await source.close();
  }
}

/** A ledger that still grows may end with blocks whose certificate is on its way; one that lies still may not. */
function withLooseEnd(verdict: LedgerVerdict, grows: boolean): LedgerVerdict {
  if (verdict.fault || verdict.uncovered === 0 || grows) return verdict;
  const reason =
    'no certificate covers it; if the peer was stopped abruptly, start it again to fetch the certificate';
  return { ...verdict, fault: { height: verdict.height + 1, reason } };
}
