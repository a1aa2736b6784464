/** What founders say of the run's end, until enough of them say the same and a block carries it. */
import { type Change, changeOf, staleEnding } from '../../ledger/roster-change.ts';
import { endOf, type RunEnd } from '../../state.ts';
import { type Ending, encodeAgreedEnding, encodeEnding, parseEnding } from '../../statements/ending.ts';
import { type Machine, tipOf } from '../machine.ts';
import { writable } from './state.ts';

/** Where the run ends by the newest final block. */
export const endNow = (machine: Machine): RunEnd => endOf(machine.rules.run, tipOf(machine).state);

/** Whether the newest final block is the run's last. */
export const isAtEnd = (machine: Machine): boolean =>
  !machine.provisional && tipOf(machine).block.height >= endNow(machine).rounds;

/** Why a founder's word is of no use, now or any more; its signature is not looked at. */
export function stalenessOfEnding(machine: Machine, ending: Ending): string | undefined {
  const { state, block } = tipOf(machine);
  const known = machine.work.endings.get(ending.founder)?.ending.number ?? 0;
  return ending.number <= known
    ? `end number ${ending.number} of a founder that already sent number ${known}`
    : staleEnding(ending, machine.rules, state, block.height + 1);
}

/** Of a founder the word with the highest number counts. */
export function noteEnding(machine: Machine, ending: Ending, statement: Uint8Array): void {
  writable(machine).endings.set(ending.founder, { ending, statement });
}

/** Drops what a settled block has made needless or impossible. */
export function sweepEndings(machine: Machine): void {
  const { state, block } = tipOf(machine);
  for (const [founder, { ending }] of machine.work.endings)
    if (staleEnding(ending, machine.rules, state, block.height + 1))
      writable(machine).endings.delete(founder);
}

/** The change that enough founders agree on, if the block after the newest final one may carry it. */
export function agreedEnd(machine: Machine): Change | undefined {
  if (machine.work.endings.size === 0) return undefined;
  const { rules } = machine;
  const { state, block } = tipOf(machine);
  const said = [...machine.work.endings.values()].map(({ ending }) => ending);
  for (const one of said) {
    const [first, ...others] = said.filter(
      ({ number, rounds }) => number === one.number && rounds === one.rounds,
    );
    const isAgreed = first && others.length + 1 >= rules.run.invitationSignatures;
    if (!isAgreed || staleEnding(one, rules, state, block.height + 1)) continue;
    const value = encodeAgreedEnding([first, ...others.slice(0, rules.run.invitationSignatures - 1)]);
    return changeOf('end', value);
  }
  return undefined;
}

/** The operator, a founder, wants the run to end there; void once the end is another one than it was then. */
export function askForEnd(machine: Machine, rounds: number, number: number): void {
  writable(machine).wantedEnd = { rounds, number };
}

/**
 * R390: Says, as a founder, where the run is to end: by the number of others who say the same, else by a new one.
 * Returns whether there was something to say.
 */
export function sayEnding(machine: Machine): boolean {
  const { wantedEnd, endings } = machine.work;
  if (!wantedEnd) return false;
  const { rounds } = wantedEnd;
  const { run, runDigest } = machine.rules;
  const { self } = machine.init;
  const now = endNow(machine);
  if (!run.founders.includes(self) || now.number !== wantedEnd.number || now.rounds === rounds) {
    writable(machine).wantedEnd = undefined;
    return false;
  }
  const own = endings.get(self)?.ending;
  const alike = [...endings.values()].filter(({ ending }) => ending.rounds === rounds);
  const newest = Math.max(0, ...alike.map(({ ending }) => ending.number));
  if (own?.rounds === rounds && own.number >= newest) return false;
  const last = own?.number ?? now.number;
  const number = newest > last ? newest : last + 1;
  const statement = encodeEnding({ run: runDigest, number, rounds }, self, machine.components.sign);
  const ending = parseEnding(statement);
  if (stalenessOfEnding(machine, ending)) {
    writable(machine).wantedEnd = undefined;
    return false;
  }
  noteEnding(machine, ending, statement);
  machine.out.statements.push(statement);
  return true;
}
