import { isStatisticsOnly, type PeerId, type RunConfig } from '@murmuration/base';
import { readStore } from '@murmuration/store';
import { badOption, notFounder, RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';

/** The options of `extend`. */
export interface ExtendOptions {
  /** A founder's data directory; its peer may be running, and broadcasts the change. */
  readonly directory: string;
  /** The new last round, later or earlier than the current one. */
  readonly rounds: number;
}

/** The status of a founder's request to change the run's last round. */
export interface Extension {
  readonly rounds: number;
  /** The current last round, which applies until a block records the change. */
  readonly before: number;
  /** The newest certified round. */
  readonly round: number;
  /** The founders who request this end, including this one; `needed` is the number required. */
  readonly founders: readonly PeerId[];
  readonly needed: number;
  /**
   * From this round on the learning rate stays at its floor, a share of its peak; `null` where it stays at the peak.
   */
  readonly floor: { readonly fromRound: number; readonly share: number } | null;
}

/** What the schedule, which follows the settings, does beyond their last round. */
const floorOf = ({ rounds, inner: { schedule } }: RunConfig, end: number): Extension['floor'] =>
  schedule.kind === 'constant' || end <= rounds ? null : { fromRound: rounds, share: schedule.floor };

/** A block must carry the new end, and another round must follow it. */
function checkRounds(rounds: number, before: number, round: number, floor: Extension['floor']): void {
  if (rounds < round + 3)
    throw new RunError(
      `The last round must be ${round + 3} or later, got ${rounds}. ` +
        `Round ${round} is already certified, and a later block must record the change.`,
      { code: 'bad-option', rounds, round },
    );
  if (rounds === before)
    throw new RunError(`The run already ends at round ${rounds}.`, { code: 'bad-option', rounds });
  if (floor?.share === 0)
    throw new RunError(
      `Cannot extend the run: its learning rate is 0 from round ${floor.fromRound} on. ` +
        'Create a new run from its model with `murmur export` and `murmur init --model`.',
      { code: 'bad-option', rounds },
    );
}

/**
 * As a founder, requests a later or earlier last round, even after the run has ended. The change takes effect once
 * `invitationSignatures` founders agree and a block records it. Throws `RunError` `bad-option` if the data directory
 * is not a founder's, or if `rounds` is unusable, such as less than 3 after the latest certified round.
 */
export async function extend({ directory, rounds }: ExtendOptions): Promise<Extension> {
  const { knownEnd, writeCommand } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    if (isStatisticsOnly(run))
      throw badOption(
        'Cannot extend the run: its analysis plan trains no model. Create a new run with training = true.',
      );
    const founder = store.identity.peer;
    if (!run.founders.includes(founder)) throw notFounder('change the end of a run', directory, founder);
    const { rounds: before, number, wanted } = knownEnd(store, run);
    const round = store.lastHeight() ?? 0;
    const floor = floorOf(run, rounds);
    checkRounds(rounds, before, round, floor);
    writeCommand(directory, 'ending', { rounds, number });
    const others = wanted.filter((one) => one.rounds === rounds && one.founder !== founder);
    return {
      rounds,
      before,
      round,
      founders: [founder, ...others.map((one) => one.founder)],
      needed: run.invitationSignatures,
      floor,
    };
  });
}
