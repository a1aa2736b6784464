import { join } from 'node:path';
import { blobChunkBytes, type Cid, encodeRunConfig, type RunConfig } from '@murmuration/base';
import {
  type Amendment,
  createWalk,
  type Fork,
  isSameSuccession,
  type SigningKey,
  type Succession,
  signedBy,
  successionTo,
} from '@murmuration/protocol';
import { approvalMs, type NamedRun, type OwnAmendment } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import { flushFolderSync, makeFolder } from '@murmuration/system';
import type { Clock } from '../clock.ts';
import { readCommand, writeCommand } from '../commands/commands.ts';
import { PeerError } from '../errors.ts';
import { writeRound } from '../history/read-round.ts';
import { startBefore, trusting } from '../ledger/ledger-base.ts';
import { currentPorts } from '../ports.ts';

function ofRun(stored: OwnAmendment | undefined, run: Cid, clock: Clock): OwnAmendment {
  if (stored?.run !== run) return { run };
  const { approved: _, approvedMs = 0, ...unapproved } = stored;
  return stored.signed || clock.wallMs() - approvedMs < approvalMs ? stored : unapproved;
}

export const ownAmendment = (
  directory: string,
  run: Cid,
  clock: Clock = currentPorts().clock,
): OwnAmendment => ofRun(readCommand(directory, 'amendment'), run, clock);

export const alreadySigned = ({ successor }: Succession): PeerError =>
  new PeerError(
    `This founder has already signed the amendment ${successor}, and a second one could split the run. ` +
      "Start the founders' peers so that it takes effect, and then amend again.",
    { code: 'bad-amendment', successor },
  );

/** R603: Durable when it returns. Throws `PeerError` `bad-amendment` rather than replace what a signature rests on. */
export function noteAmendment(
  directory: string,
  change: OwnAmendment,
  clock: Clock = currentPorts().clock,
): void {
  writeCommand(directory, 'amendment', (stored) => {
    const own = ofRun(stored, change.run, clock);
    const isSame = own.signed && change.signed && isSameSuccession(own.signed, change.signed);
    if (own.signed && change.approved && !isSame) throw alreadySigned(own.signed);
    return { ...own, ...change, ...(change.approved && { approvedMs: clock.wallMs() }) };
  });
  flushFolderSync(directory);
}

/** `undefined` if the ledger lacks that round. */
export function forkAt(store: Store, run: NamedRun, height: number): Fork | undefined {
  const walk = createWalk({ ...run, base: startBefore(store, run, height).base }, trusting);
  for (const entry of store.everyEntry(walk.tip.block.height + 1))
    if (entry.height > height || walk.take(entry.bytes).fault) break;
  return walk.tip.block.height === height ? walk.tip : undefined;
}

export const stagedFolder = 'amended';

export const stagedPath = ({ directory }: Store, round: number): string =>
  join(directory, stagedFolder, `round-${round}`);

/** Saves a round's θ until the move: its deltas may be pruned before all have signed. Throws as `writeRound`. */
export function stageRound(store: Store, round: number): Promise<Cid> {
  makeFolder(join(store.directory, stagedFolder));
  return writeRound(store, round, stagedPath(store, round));
}

/** Signs with the folder's key and these. Throws `PeerError` `bad-amendment`. */
export function signSuccession(
  store: Store,
  approved: Amendment,
  successor: RunConfig,
  spares: readonly SigningKey[] = [],
  clock: Clock = currentPorts().clock,
): void {
  if (encodeRunConfig(successor).length > blobChunkBytes)
    throw new PeerError(
      "Cannot amend the run: its list of members and guests exceeds the 256 KiB of a run's settings. Create a new run from `murmur export`.",
      { code: 'bad-amendment' },
    );
  const signed = signedBy('succession', successionTo(approved.run, successor), [store.identity, ...spares]);
  noteAmendment(store.directory, { run: approved.run, approved, signed, successor }, clock);
}
