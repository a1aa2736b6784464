/** From what the store and the engine have after a restart to a machine that contradicts nothing it has signed. */

import { DigestError } from '@murmuration/base';
import { ProtocolError } from './errors.ts';
import { reportEnd, sweep } from './machine/chain/finality.ts';
import {
  dropAtInstall,
  placeEngine,
  readLedger,
  restoreBlocks,
  restoreReopening,
  type Start,
} from './machine/chain/restore-chain.ts';
import type { DurableRecord } from './machine/interface.ts';
import { type Machine, tipOf } from './machine/machine.ts';
import { beginLife } from './machine/publishing/presences.ts';
import { restoreEvidence } from './machine/votes/accusations.ts';
import { listenAnew, noteOwnVoting } from './machine/votes/delayed-signing.ts';
import { noteRekeys, restoreMemory } from './machine/votes/forgotten-votes.ts';
import { keepForever } from './machine/votes/own-signatures.ts';
import { restoreSignatures } from './machine/votes/restored-signatures.ts';
import { restoreContributions } from './machine/work/restored-contributions.ts';
import { restoreRenewals } from './machine/work/waiting-changes.ts';
import { restoreOpening } from './recovery/collect-survivors.ts';
import { storedExpiry, storedRecovery } from './recovery/records.ts';

/** Records that are never forgotten. */
const lasting = /^(life|forgotten|expired|evidence\/.*|contribution\/\d+)$/;

/** Earlier versions kept them at the height after the settings' last one, to which a run can come that goes on. */
function keepLasting(machine: Machine, records: readonly DurableRecord[]): void {
  for (const { key, height, bytes } of records)
    if (height === machine.rules.run.rounds + 1 && lasting.test(key)) keepForever(machine, key, bytes);
}

export function start(machine: Machine, event: Start): void {
  try {
    const chain = readLedger(machine, event.ledger);
    restoreBlocks(machine, event.records);
    placeEngine(machine, chain, event);
    restoreReopening(machine, event.records);
    restoreContributions(machine, event.records, chain, storedExpiry(event.records), (blob) =>
      dropAtInstall(machine, blob),
    );
    restoreSignatures(machine, event.records);
    for (const { key, bytes } of event.records)
      if (key.startsWith('opening/')) restoreOpening(machine, bytes);
    restoreEvidence(machine, event.records);
    restoreRenewals(machine, event.records);
    for (const record of chain) noteRekeys(machine, record);
    restoreMemory(machine, event.records);
    keepLasting(machine, event.records);
    beginLife(machine, event.records);
    if (event.ledger.length + event.records.length > 0) listenAnew(machine);
    if (tipOf(machine).parent?.state.voters.includes(machine.init.self)) noteOwnVoting(machine);
  } catch (cause) {
    if (!(cause instanceof ProtocolError) && !(cause instanceof DigestError)) throw cause;
    throw new ProtocolError(
      `Cannot start from the data directory: ${cause.message}. Restore a backup, or join the run with a new data directory.`,
      { code: 'bad-start' },
      { cause },
    );
  }
  reportEnd(machine);
  if (machine.chain.settled !== machine.genesis) sweep(machine);
}

/** R367: The highest base from which a replica still reads every block that its engine or its records can refer to. */
export function restartHeightMax(
  { run }: Pick<Machine['rules'], 'run'>,
  { applied, undoable, records }: Pick<Start, 'applied' | 'undoable' | 'records'>,
  lastHeight: number,
): number {
  const settled = Math.min(applied?.height ?? 0, (undoable?.[0]?.height ?? Number.POSITIVE_INFINITY) - 1);
  const fork = storedRecovery(records)?.opening.height ?? lastHeight;
  return Math.min(settled, fork, lastHeight) - run.lateHeights - 1;
}
