/** What this peer asks of the roster: to be admitted, to leave, to vote by another key. */
import { ProtocolError } from '../../errors.ts';
import { memberOf } from '../../roster.ts';
import { checkInvitation, parseInvitation } from '../../statements/invitation.ts';
import { encodeLeave } from '../../statements/request.ts';
import { encodeInvitationStatement } from '../../statements/statement.ts';
import { isMember, type Machine, tipOf } from '../machine.ts';
import { ownRekey } from '../votes/own-signatures.ts';
import { writable } from './state.ts';

/** Signed anew (the same bytes each time) while it is not granted. */
export function ownRequests(machine: Machine): Uint8Array[] {
  const { init, rules, components } = machine;
  const { invitation, leaving } = machine.work;
  const member = memberOf(tipOf(machine).state, init.self);
  if (!member) return invitation ? [invitation] : [];
  const request = { run: rules.runDigest, peer: init.self, since: member.since };
  const rekey = ownRekey(machine);
  return [...(leaving ? [encodeLeave(request, components.sign)] : []), ...(rekey ? [rekey.bytes] : [])];
}

/**
 * The own invitation is announced until it is used. Throws `ProtocolError` `bad-invitation` when it admits nobody here.
 */
export function takeInvited(machine: Machine, bytes: Uint8Array): void {
  const invitation = parseInvitation(bytes);
  const { run, runId, verify } = machine.rules;
  const problem =
    checkInvitation(invitation, run, runId, verify) ??
    (invitation.guest === machine.init.self ? undefined : 'invitation for another peer');
  if (problem)
    throw new ProtocolError(`Cannot use the invitation: it is an ${problem}. Ask a founder for a new one.`, {
      code: 'bad-invitation',
    });
  const statement = encodeInvitationStatement(invitation);
  writable(machine).gone = false;
  writable(machine).invitation = statement;
  if (!isMember(machine)) machine.out.statements.push(statement);
}

export function askToLeave(machine: Machine): void {
  writable(machine).leaving = true;
  writable(machine).invitation = undefined;
  machine.out.statements.push(...ownRequests(machine));
}

/** The ledger has let this peer go. */
export function noteLeft(machine: Machine): void {
  writable(machine).gone = machine.work.leaving;
  writable(machine).leaving = false;
}
