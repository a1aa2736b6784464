/**
 * What comes from the network, judged in the order of §3: cheap rules first, signatures last. A statement changes
 * nothing before every rule holds; one bad statement condemns its message. Each kind has its file here.
 */
import { DigestError } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { ProtocolError } from '../../errors.ts';
import type { Hash } from '../../rules.ts';
import { decodeMessage, decodeStatement } from '../../statements/read-statement.ts';
import type { Statement } from '../../statements/statement.ts';
import type { Machine } from '../machine.ts';
import { noteWord } from '../peers/peer-activity.ts';
import { judgeCertificate } from './certificate.ts';
import { judgeInvitation, judgeRequest } from './change.ts';
import { judgeContribution } from './contribution.ts';
import { judgeEnding } from './ending.ts';
import { judgeEvidence } from './evidence.ts';
import { acceptOutrun, ignore, type Judgement, type Rule, reject } from './judgement.ts';
import { judgeOpening } from './opening.ts';
import { judgePresence } from './presence.ts';
import { judgeProposal } from './proposal.ts';
import { judgeVote } from './vote.ts';

type Kind = Statement['kind'];
type Judges = {
  readonly [Each in Kind]: (machine: Machine, statement: Extract<Statement, { kind: Each }>) => Judgement;
};

const judges: Judges = {
  contribution: judgeContribution,
  presence: judgePresence,
  proposal: judgeProposal,
  vote: judgeVote,
  certificate: judgeCertificate,
  invitation: judgeInvitation,
  leave: judgeRequest,
  rekey: judgeRequest,
  ending: judgeEnding,
  evidence: judgeEvidence,
  opening: judgeOpening,
};

const nothingNew = ignore('R5', 'nothing new');

/** Judges a gossip message and takes in what is new: one reject rejects it, one accept passes it on. */
export function receiveMessage(machine: Machine, bytes: Uint8Array): Judgement {
  const parsed = parseMessage(machine, bytes);
  if ('verdict' in parsed) return parsed;
  let best = nothingNew;
  for (const statement of parsed) {
    const judgement = receiveStatement(machine, statement);
    if (judgement.verdict === 'reject') return judgement;
    if (best === nothingNew || (judgement.verdict === 'accept' && best.verdict !== 'accept'))
      best = judgement;
  }
  return best;
}

/** A replica in a recovery is two machines, and each takes in every message; it is read once. */
const read = new WeakMap<Uint8Array, readonly Statement[]>();

function readMessage(bytes: Uint8Array, hash: Hash): readonly Statement[] | Judgement {
  const parts = readOr('R1', () => decodeMessage(bytes));
  if ('verdict' in parts) return parts;
  return readOr('R2', () => parts.map((part) => decodeStatement(part, hash)));
}

function readOr<Value>(rule: Rule, read: () => Value): Value | Judgement {
  try {
    return read();
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof DigestError) return reject(rule, error.message);
    throw error;
  }
}

function parseMessage(machine: Machine, bytes: Uint8Array): readonly Statement[] | Judgement {
  const statements = read.get(bytes) ?? readMessage(bytes, machine.rules.hash);
  if ('verdict' in statements) return statements;
  read.set(bytes, statements);
  return statements.every(({ run }) => equals(run, machine.rules.runDigest))
    ? statements
    : reject('R3', 'statement of another run');
}

/** Whether a message is well-formed, and of another run. */
export function isOfOtherRun(bytes: Uint8Array, runDigest: Uint8Array, hash: Hash): boolean {
  const statements = read.get(bytes) ?? readMessage(bytes, hash);
  return !('verdict' in statements) && statements.every(({ run }) => !equals(run, runDigest));
}

/** Judges one statement of this run. */
export function receiveStatement(machine: Machine, statement: Statement): Judgement {
  const judge = judges[statement.kind] as (machine: Machine, statement: Statement) => Judgement;
  const judgement = judge(machine, statement);
  if (judgement.verdict === 'accept' && judgement !== acceptOutrun && 'signer' in statement)
    noteWord(machine, statement.signer);
  return judgement;
}
