import { type Change, changeOf, forgedChange } from '../../ledger/roster-change.ts';
import { encodeInvitation } from '../../statements/invitation.ts';
import type { Statement } from '../../statements/statement.ts';
import type { Machine } from '../machine.ts';
import { knowsChange, noteChange, stalenessOf } from '../work/waiting-changes.ts';
import { accept, ignore, type Judgement, reject } from './judgement.ts';

/** R60 to R63. */
function judgeChange(machine: Machine, change: Change, bytes: Uint8Array): Judgement {
  const stale = stalenessOf(machine, change);
  if (stale) return ignore('R60', stale);
  if (knowsChange(machine, change)) return ignore('R61', `known ${change.kind}`);
  const forged = forgedChange(change, machine.rules);
  if (forged) return reject('R62', forged);
  return noteChange(machine, change, bytes) ? accept : ignore('R63', 'too many pending membership changes');
}

export const judgeInvitation = (
  machine: Machine,
  { invitation, bytes }: Extract<Statement, { kind: 'invitation' }>,
): Judgement => judgeChange(machine, changeOf('admit', encodeInvitation(invitation)), bytes);

export const judgeRequest = (
  machine: Machine,
  { kind, bytes }: Extract<Statement, { kind: 'leave' | 'rekey' }>,
): Judgement => judgeChange(machine, changeOf(kind, bytes), bytes);
