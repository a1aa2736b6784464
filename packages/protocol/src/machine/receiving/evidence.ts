import { memberOf } from '../../roster.ts';
import { checkEvidence } from '../../statements/evidence.ts';
import type { Statement } from '../../statements/statement.ts';
import { type Machine, tipOf } from '../machine.ts';
import { isAccused, keepEvidence } from '../votes/accusations.ts';
import { accept, ignore, type Judgement, reject } from './judgement.ts';

/** R70 to R72. */
export function judgeEvidence(
  machine: Machine,
  { evidence }: Extract<Statement, { kind: 'evidence' }>,
): Judgement {
  const { peer } = evidence;
  if (isAccused(machine, peer)) return ignore('R70', 'known evidence');
  if (!memberOf(tipOf(machine).state, peer)) return ignore('R71', 'evidence against a non-member');
  const problem = checkEvidence(evidence, machine.rules);
  if (problem) return reject('R72', problem);
  keepEvidence(machine, evidence);
  return accept;
}
