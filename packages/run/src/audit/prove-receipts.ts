import { decodeCbor, type PeerId } from '@murmuration/base';
import {
  checkShareProof,
  encodeReceiptProof,
  genesisState,
  parseReceipt,
  type Receipt,
} from '@murmuration/protocol';
import { hashBytes, readStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { proveUpTo } from './prove-share.ts';

interface ReceiptProof {
  readonly proof: Uint8Array;
  /** Hosts whose membership this ledger cannot show. Their receipts are left out. */
  readonly unproven: readonly PeerId[];
}

/** At the newest block or, for a host that has left, at that of its receipt. */
async function proveMember(
  directory: string,
  { host: peer, round }: Receipt,
): Promise<Uint8Array | undefined> {
  for (const height of [Number.POSITIVE_INFINITY, round]) {
    const proof = await proveUpTo({ directory, peer, height }).catch((error: { readonly code?: string }) => {
      if (error.code !== 'no-share' && error.code !== 'bad-ledger') throw error;
    });
    if (proof && checkShareProof(proof, { hash: hashBytes, verify: () => true }).standing === 'member')
      return proof;
  }
  return undefined;
}

/** Nothing unless the directory's peer is a volunteer. Throws `RunError` `bad-ledger` if it has nothing to prove. */
export async function proveReceipts(directory: string): Promise<ReceiptProof | undefined> {
  const { lastStatus } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    const first = genesisState(run).members.map(({ peer }) => peer);
    if (!run.pools || (lastStatus(store)?.roster ?? first).includes(store.identity.peer)) return undefined;
    const stored = store.getSetting('receipts');
    const [receipts, members, unproven]: [Uint8Array[], Uint8Array[], PeerId[]] = [[], [], []];
    for (const bytes of stored ? (decodeCbor(stored) as Uint8Array[]) : []) {
      const receipt = parseReceipt(bytes);
      const isFirst = first.includes(receipt.host);
      const member = !isFirst && (await proveMember(directory, receipt));
      if (member) members.push(member);
      if (member || isFirst) receipts.push(bytes);
      else unproven.push(receipt.host);
    }
    if (receipts.length > 0) return { proof: encodeReceiptProof(run, receipts, members), unproven };
    throw new RunError(
      unproven.length > 0
        ? `Cannot prove this volunteer's work: the ledger in ${directory} does not show that ${unproven.join(' or ')} was a member. It may be behind, or start at a trusted block. Let the peer sync, and try again.`
        : 'Nothing to prove yet: no host has sent this peer a receipt. Try again once `murmur status` shows merged work.',
      { code: 'bad-ledger' },
    );
  });
}
