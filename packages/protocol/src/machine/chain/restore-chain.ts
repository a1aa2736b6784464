/**
 * The chain after a restart: the stored ledger, blocks that were applied but not final, and where the engine stands.
 */

import type { Cid } from '@murmuration/base';
import type { BlockId, LedgerEntry } from '../../block.ts';
import { longAgo } from '../../defaults.ts';
import { ProtocolError } from '../../errors.ts';
import { type BlockRecord, buildRecord } from '../../ledger/block-record.ts';
import { decodeEntry } from '../../ledger/entry.ts';
import { misplacedOpening, openedRecord, parentOf } from '../../ledger/opened-record.ts';
import type { Opening } from '../../statements/opening.ts';
import { parseOpening } from '../../statements/opening.ts';
import type { DurableRecord, ReplicaEvent } from '../interface.ts';
import { type Machine, tipOf } from '../machine.ts';
import { noteRekeys } from '../votes/forgotten-votes.ts';
import { openViews } from '../votes/open-views.ts';
import { restoreLater } from '../votes/restored-signatures.ts';
import { keepPlan } from '../work/plan.ts';
import { keepRecord } from './records.ts';
import { noteSnapshot } from './repair.ts';
import { writable } from './state.ts';

export type Start = Extract<ReplicaEvent, { kind: 'start' }>;

/** The stored chain from genesis, or from the base. Its certificates were checked when it was stored. */
export function readLedger(machine: Machine, entries: readonly LedgerEntry[]): BlockRecord[] {
  const { rules } = machine;
  const chain = [machine.genesis];
  for (const { bytes } of entries) {
    const entry = decodeEntry(bytes, rules.runDigest, rules.hash);
    const before = chain.at(-1) as BlockRecord;
    const parent = parentOf(rules, before, entry);
    if (typeof parent === 'string')
      throw new ProtocolError(`stored block ${before.block.height + 1}: ${parent}`, {
        code: 'bad-start',
        height: before.block.height + 1,
      });
    const { record, problem } = buildRecord(
      rules,
      parent,
      entry.id,
      entry.header,
      entry.headerBytes,
      entry.announcements,
    );
    if (!record)
      throw new ProtocolError(`stored block ${parent.block.height + 1}: ${problem}`, {
        code: 'bad-start',
        height: parent.block.height + 1,
      });
    record.finality = entry.certificate;
    chain.push(record);
    keepRecord(machine, record);
  }
  return chain;
}

/** Blocks that were applied but not final, with their notarizations. */
export function restoreBlocks(machine: Machine, records: readonly DurableRecord[]): void {
  const { rules } = machine;
  const kept = records
    .filter(({ key }) => key.startsWith('block/'))
    .map(({ bytes }) => decodeEntry(bytes, rules.runDigest, rules.hash))
    .sort((a, b) => a.header.height - b.header.height);
  for (const entry of kept) {
    const before = machine.chain.records.get(entry.header.parent);
    if (!before || machine.chain.records.has(entry.id)) continue;
    const parent = parentOf(rules, before, entry);
    if (typeof parent === 'string') continue;
    const { id, header, headerBytes, announcements } = entry;
    const { record } = buildRecord(rules, parent, id, header, headerBytes, announcements);
    if (record) keepRecord(machine, record);
    if (record && entry.certificate) restoreLater(machine, entry.certificate);
  }
}

/** Finds the engine's block, takes back what is not on the final chain, and queues the final blocks that it lacks. */
export function placeEngine(machine: Machine, chain: readonly BlockRecord[], event: Start): void {
  const tip = chain.at(-1) as BlockRecord;
  const lowest = machine.genesis.block.height;
  const isBefore = machine.init.base !== undefined && (event.applied?.height ?? 0) < lowest;
  const stack = isBefore ? [] : [...(event.undoable ?? [])];
  if (!isBefore && event.applied && stack.at(-1)?.block !== event.applied.block) stack.push(event.applied);
  const isKnown = (block: BlockId): boolean => machine.chain.records.has(block);
  while (stack.length > 0 && !isKnown((stack.at(-1) as { block: BlockId }).block)) {
    const { block, height } = stack.pop() as { block: BlockId; height: number };
    if (stack.length === 0 && (event.undoable?.length ?? 0) === 0)
      throw new ProtocolError(`the engine is at the unknown block ${block} of height ${height}`, {
        code: 'bad-start',
        height,
      });
    machine.out.rest.push({ kind: 'undo', block, height });
  }
  const top = stack.at(-1);
  const below = event.undoable?.[0]?.height;
  const fallback = below === undefined ? machine.genesis : (chain[below - 1 - lowest] ?? tip);
  const stand = top
    ? (machine.chain.records.get(top.block) as BlockRecord)
    : event.applied
      ? fallback
      : machine.genesis;
  const undoable = new Set(event.undoable?.map(({ block }) => block));
  const path: BlockRecord[] = [];
  let at = stand;
  while (undoable.has(at.block.id) || chain[at.block.height - lowest]?.block.id !== at.block.id) {
    path.unshift(at);
    at = at.parent as BlockRecord;
  }
  // Below a recovery's first block, `at` is the opened copy of the chain's record.
  const settled = chain[at.block.height - lowest] as BlockRecord;
  writable(machine).settled = settled;
  writable(machine).applied = path;
  writable(machine).decided = chain.slice(at.block.height + 1 - lowest);
  for (const record of [settled, at, ...path]) record.root = 'equal';
  if (isBefore) {
    const { id, height, tensors } = at.block;
    writable(machine).installing = { block: id, height, tensors, askedAt: longAgo, own: [] };
  }
  for (const record of chain.slice(0, at.block.height + 1 - lowest)) noteSnapshot(machine, record);
  for (const { tensors, bytes } of event.atHand ?? []) writable(machine).atHand.set(tensors, bytes);
  const { replayable = 0, snapshot = 0 } = event.stored ?? {};
  writable(machine).stored = { replayable, snapshot };
  // The process may have ended between storing the last entry and reporting it.
  writable(machine).reported = Math.max(0, Math.min(replayable, tip.block.height) - 1);
  const opensEpoch = tip.state.epoch !== tip.block.epoch;
  openViews(machine, tip.block.epoch, opensEpoch ? -1 : (tip.finality?.view ?? tip.block.view));
}

/** Counts an own delta as part of the state that the engine waits for. Returns whether there is such a state. */
export function dropAtInstall(machine: Machine, blob: Cid): boolean {
  const { installing } = machine.chain;
  if (installing)
    writable(machine).installing = { ...installing, own: [...installing.own, { blob, clip: 1 }] };
  return installing !== undefined;
}

/** A founders' opening that was accepted at the newest block of the ledger. */
export function restoreReopening(machine: Machine, records: readonly DurableRecord[]): void {
  const bytes = records.find(({ key }) => key === 'reopened')?.bytes;
  const opening = bytes && parseOpening(bytes);
  if (opening && misplacedOpening(opening, tipOf(machine), machine.rules) === undefined)
    goOnBy(machine, opening);
}

/** The chain goes on from the newest final block as an opening makes it. */
export function goOnBy(machine: Machine, opening: Opening): void {
  const tip = tipOf(machine);
  const opened = openedRecord(machine.rules, tip, opening);
  const chain = writable(machine);
  const place = (list: readonly BlockRecord[]): BlockRecord[] =>
    list.map((record) => (record === tip ? opened : record));
  keepRecord(machine, opened);
  chain.decided = place(chain.decided);
  chain.applied = place(chain.applied);
  if (chain.settled === tip) chain.settled = opened;
  noteRekeys(machine, opened);
  keepPlan(machine, undefined);
  openViews(machine, tip.next.epoch, -1);
}
