import type { SignedStatement } from '../../statements/statement.ts';
import type { Machine } from '../machine.ts';
import { accuseOf, contradicted } from '../votes/accusations.ts';
import { type Judgement, type Rule, reject } from './judgement.ts';
import { isSigned } from './signatures.ts';

/** Compares a vote or proposal with those that are kept; `undefined` unless it only pretends to contradict one. */
export function lookForConflict(
  machine: Machine,
  statement: Extract<SignedStatement, { kind: 'vote' | 'proposal' }>,
  rule: Rule,
): Judgement | undefined {
  const rival = contradicted(machine, statement);
  if (!rival) return undefined;
  if (!isSigned(machine, statement, rival.key))
    return reject(rule, `${statement.kind} with an invalid signature`);
  accuseOf(machine, statement, rival);
  return undefined;
}
