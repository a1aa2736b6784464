import { type PeerId, publicKeyOf } from '@murmuration/base';
import { baseOf, LedgerProver } from '@murmuration/protocol';
import { hashBytes } from '@murmuration/store';
import { RunError } from '../errors.ts';

/** The options of `proveShare`. */
export interface ProveOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  /** The id of the peer whose share is proven. */
  readonly peer: string;
  /** Called with each block that was read, and the newest one there is. */
  onProgress?(height: number, newest: number | undefined): void;
}

/**
 * Creates a proof of a peer's share of the certified tokens, for `writeProofFile`. Throws `RunError` `bad-ledger` if
 * the ledger begins at a trusted block or contains an invalid block.
 */
export async function proveShare({ directory, peer, onProgress }: ProveOptions): Promise<Uint8Array> {
  publicKeyOf(peer);
  return proveUpTo({ directory, peer, ...(onProgress && { onProgress }) });
}

/** The same for the ledger up to a height, and for any member unless one is given. */
export async function proveUpTo({
  directory,
  peer,
  height: last = Number.POSITIVE_INFINITY,
  onProgress,
}: Omit<ProveOptions, 'peer'> & { readonly peer?: string; readonly height?: number }): Promise<Uint8Array> {
  const { openLedgerNear } = await import('@murmuration/peer');
  const source = await openLedgerNear(directory, () => last, true);
  try {
    const { run, runId, base, epochs } = source;
    if (run.follows && source.height === run.follows.height)
      throw new RunError(
        `Cannot prove a share yet: no round is certified since the amendment of round ${source.height}. Try again after the next round, which includes all earlier credit.`,
        { code: 'bad-ledger' },
      );
    if (base && !epochs)
      throw new RunError(
        `Cannot prove a share: the ledger in ${directory} starts at a trusted block, and a proof needs it ` +
          'from the first block.',
        { code: 'bad-ledger' },
      );
    if (base && baseOf(source, base, hashBytes).height > last)
      throw new RunError(
        `Cannot prove round ${last}: ${directory} has pruned its ledger entry. Use a later round, or the data directory of an --archive peer.`,
        { code: 'bad-ledger' },
      );
    const prover = new LedgerProver(
      { run, runId, base },
      { hash: hashBytes, verify: () => true },
      epochs?.(),
    );
    for await (const { height, bytes } of source.entries()) {
      if (height > last) break;
      const fault = prover.take(bytes);
      if (fault)
        throw new RunError(`Ledger block ${fault.height} is invalid: ${fault.reason}.`, {
          code: 'bad-ledger',
          ...fault,
        });
      onProgress?.(height, source.height);
    }
    return prover.prove(peer as PeerId | undefined);
  } finally {
    await source.close();
  }
}
