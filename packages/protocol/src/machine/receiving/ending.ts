import { isSignedEnding } from '../../statements/ending.ts';
import type { Statement } from '../../statements/statement.ts';
import { type Machine, report } from '../machine.ts';
import { agreedEnd, noteEnding, stalenessOfEnding } from '../work/endings.ts';
import { accept, ignore, type Judgement, reject } from './judgement.ts';

/** R64 to R66. */
export function judgeEnding(
  machine: Machine,
  { ending, bytes }: Extract<Statement, { kind: 'ending' }>,
): Judgement {
  const { rules } = machine;
  if (!rules.run.founders.includes(ending.founder)) return reject('R64', 'end of the run by a non-founder');
  const stale = stalenessOfEnding(machine, ending);
  if (stale) return ignore('R65', stale);
  if (!isSignedEnding(ending, ending, rules))
    return reject('R66', 'end of the run with an invalid signature');
  noteEnding(machine, ending, bytes);
  const { founder, rounds } = ending;
  if (!agreedEnd(machine)) report(machine, { kind: 'end-wanted', founder, rounds });
  return accept;
}
