import type { Cid } from '@murmuration/base';
import { decodeCbor } from '@murmuration/base';
import { keepAtMost } from '../../collections.ts';
import { listsMax } from '../../defaults.ts';
import { ProtocolError } from '../../errors.ts';
import { decodeAnnouncement } from '../../ledger/entry.ts';
import type { Machine } from '../machine.ts';
import { writable } from './state.ts';

/** Reads a list of announcements into the machine. Throws `ProtocolError` or `DigestError`. */
export function keepList(machine: Machine, blob: Cid, bytes: Uint8Array): void {
  const list = decodeCbor(bytes);
  const { runDigest, hash } = machine.rules;
  if (!Array.isArray(list) || !list.every((item) => item instanceof Uint8Array))
    throw new ProtocolError('list: expected byte strings', { code: 'bad-message' });
  const announcements = list.map((item: Uint8Array) => {
    const statement = decodeAnnouncement(item, runDigest, hash);
    if (!machine.rules.verify(statement.signer, statement.signed, statement.signature))
      throw new ProtocolError('list: contribution with an invalid signature', { code: 'bad-message' });
    return { contribution: statement.contribution, bytes: item };
  });
  writable(machine).lists.set(blob, announcements);
  keepAtMost(writable(machine).lists, listsMax);
}

/** Forgets all lists but these. */
export function sweepLists(machine: Machine, needed: ReadonlySet<Cid>): void {
  for (const name of machine.votes.lists.keys()) if (!needed.has(name)) writable(machine).lists.delete(name);
}

/** Keeps lists that the other machine of this replica has read. */
export function keepLists(machine: Machine, lists: Machine['votes']['lists']): void {
  for (const [name, list] of lists) writable(machine).lists.set(name, list);
  keepAtMost(writable(machine).lists, listsMax);
}
