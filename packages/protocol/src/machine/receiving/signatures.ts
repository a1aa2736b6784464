/** Signatures of what arrives: by which key, whether a check may be paid for, and each checked once. */
import type { PeerId } from '@murmuration/base';
import { toString as toText } from 'uint8arrays/to-string';
import { keyOf, renewalsMax } from '../../roster.ts';
import { checkRequest, staleRequest } from '../../statements/request.ts';
import type { SignedStatement } from '../../statements/statement.ts';
import { type Machine, tipOf } from '../machine.ts';
import { chargeCheck, mayCheck, noteVerified, type OpenKind } from '../peers/budget.ts';
import { ignore, type Judgement, type Rule, reject } from './judgement.ts';

const digests = new WeakMap<Uint8Array, string>();

function verifiedKey({ rules }: Machine, by: PeerId | undefined, bytes: Uint8Array): string {
  const digest = digests.get(bytes) ?? toText(rules.hash(bytes), 'base16');
  digests.set(bytes, digest);
  return `${by} ${digest}`;
}

/** Whether these bytes were found to be signed by their signer before. */
export const isVerified = (machine: Machine, { signer, bytes }: SignedStatement): boolean =>
  machine.peers.verified.has(verifiedKey(machine, signer, bytes));

/** Checks a signature once; a statement that is repeated costs a hash. */
export function isSigned(
  machine: Machine,
  statement: SignedStatement,
  by = keyOfSigner(machine, statement),
): boolean {
  const { signed, signature, bytes } = statement;
  const key = verifiedKey(machine, by, bytes);
  if (machine.peers.verified.has(key)) return true;
  if (by === undefined || !machine.rules.verify(by, signed, signature)) return false;
  noteVerified(machine, key);
  return true;
}

/** Votes and proposals are signed by vote keys. */
const keyOfSigner = (machine: Machine, statement: SignedStatement): PeerId | undefined =>
  statement.kind === 'vote' || statement.kind === 'proposal'
    ? voteKeyOf(machine, statement)
    : statement.signer;

/** R7: the key in the ledger, or in small epochs the one that the statement brings along. */
function voteKeyOf(machine: Machine, { signer, rekey }: SignedStatement): PeerId | undefined {
  const { state } = tipOf(machine);
  if (!rekey) return keyOf(state, signer);
  const counts =
    rekey.peer === signer &&
    renewalsMax(machine.rules.run.quorum, state.voters.length) > 0 &&
    staleRequest(rekey, state) === undefined &&
    checkRequest(rekey, machine.rules) === undefined;
  return counts ? rekey.key : undefined;
}

/** Why the signature of what anybody may send is not checked now, or is wrong; whoever signed it pays for the check. */
export function problemOfSignature(
  machine: Machine,
  statement: Extract<SignedStatement, { kind: OpenKind }>,
  budgetRule: Rule,
  signatureRule: Rule,
): Judgement | undefined {
  const { kind, signer } = statement;
  if (isVerified(machine, statement)) return undefined;
  if (!mayCheck(machine, kind, signer)) return ignore(budgetRule, `${kind} beyond the budget of its sender`);
  const isGood = isSigned(machine, statement);
  chargeCheck(machine, kind, signer, isGood);
  return isGood ? undefined : reject(signatureRule, `${kind} with an invalid signature`);
}
