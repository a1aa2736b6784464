/** The signed statements that hosts and volunteers show each other. Invalid ones count as absent. */
import { originOf, type PeerId } from '@murmuration/base';
import {
  checkInvitation,
  isReceiptAuthentic,
  ProtocolError,
  parseInvitation,
  parseReceipt,
  type Receipt,
} from '@murmuration/protocol';
import type { HostPorts, PoolInit } from './ports.ts';

type Verify = HostPorts['verify'];

function parsed<Statement>(
  parse: (bytes: Uint8Array) => Statement,
  bytes: Uint8Array | undefined,
): Statement | undefined {
  try {
    return bytes && parse(bytes);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** The receipt, if it is genuine and credits more than `deltas`. */
export function newerReceipt(
  bytes: Uint8Array | undefined,
  { host, volunteer, deltas }: Pick<Receipt, 'host' | 'volunteer' | 'deltas'>,
  { run, runId }: PoolInit,
  verify: Verify,
): Receipt | undefined {
  const receipt = parsed(parseReceipt, bytes);
  const fits =
    receipt?.run === originOf({ run, runId }) && receipt.host === host && receipt.volunteer === volunteer;
  return fits && receipt.deltas > deltas && isReceiptAuthentic(receipt, verify) ? receipt : undefined;
}

/** The last height at which the founders or this host vouch for a volunteer; −1 if they do not. */
export function invitedUntil(
  bytes: Uint8Array,
  volunteer: PeerId,
  { run, runId, self }: PoolInit,
  verify: Verify,
): number {
  const invitation = parsed(parseInvitation, bytes);
  if (invitation?.guest !== volunteer) return -1;
  const signers = invitation.signatures.map(({ founder }) => founder);
  const rules = signers.includes(self)
    ? { ...run, founders: [...run.founders, self], invitationSignatures: 1 }
    : run;
  return checkInvitation(invitation, rules, originOf({ run, runId }), verify) ? -1 : invitation.expires;
}

export const invitersOf = (bytes: Uint8Array | undefined): readonly PeerId[] =>
  parsed(parseInvitation, bytes)?.signatures.map(({ founder }) => founder) ?? [];
