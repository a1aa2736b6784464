/** R367: Where a peer may begin to read its own ledger, instead of at the first entry. */
import { genesisHeightOf } from '@murmuration/base';
import type { LedgerEntry } from '../block.ts';
import { ProtocolError } from '../errors.ts';
import type { Hash } from '../rules.ts';
import { type AuditInit, auditRules } from './audit.ts';
import { firstEntryAt, openCheckpoint } from './checkpoint.ts';
import { decodeEntry } from './entry.ts';
import { decodeState } from './state-bytes.ts';

interface StoredLedger {
  entries(fromHeight: number, countMax: number): readonly LedgerEntry[];
  state(height: number): Uint8Array | undefined;
}

/**
 * What `openCheckpoint` gives for a stored block. Nothing if its state is missing or damaged, or if the block has no
 * certificate of regular voters: the blocks of a recovery cannot be read without their fork.
 */
export function storedBase(
  init: AuditInit,
  ledger: StoredLedger,
  height: number,
  hash: Hash,
): Uint8Array | undefined {
  const state = ledger.state(height);
  if (!state || height <= genesisHeightOf(init.run)) return undefined;
  const first = firstEntryAt(init.run, height);
  const entries = ledger.entries(first, height - first + 1);
  const last = entries[height - first];
  if (!last) return undefined;
  const trusting = { hash, verify: () => true };
  try {
    const { id, certificate } = decodeEntry(last.bytes, auditRules(init, trusting).runDigest, hash);
    const recovery = decodeState(state).recoveries.at(-1);
    if (!certificate || (recovery?.authority === 'survivors' && recovery.opening === certificate.opened))
      return undefined;
    return openCheckpoint({ ...init, checkpoint: { height, block: id }, entries, state }, trusting);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
