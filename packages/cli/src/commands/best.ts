import { type BestRound, bestRound } from '@murmuration/run';
import { lossInWords } from '@murmuration/system/command';
import type { Command } from 'commander';
import { formatTable } from '../terminal/table.ts';
import { missedBestInWords } from './missed-best.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

/** Lines of the table: of more rounds some are left out, evenly. */
const linesMax = 20;

/** So many of all, spread evenly; the first, the last and the best are always among them. */
function spread({ rounds, best }: BestRound): BestRound['rounds'] {
  const step = Math.max(1, (rounds.length - 1) / (linesMax - 2));
  const last = rounds.length - 1;
  const chosen = new Set(rounds.map((_, index) => Math.min(last, Math.round(index * step))));
  return rounds.filter(({ round }, index) => chosen.has(index) || round === best.round);
}

function print(found: BestRound): void {
  const { best, rounds, available, unit } = found;
  const shown = spread(found);
  const rows = shown.map(({ round, loss }) => [
    String(round),
    lossInWords(loss, unit),
    round === best.round ? 'best' : '',
  ]);
  console.log(formatTable(['round', 'validation loss', ''], rows, ['right', 'right', 'left']));
  if (shown.length < rounds.length) console.log(`${shown.length} of ${rounds.length} evaluated rounds`);
  const missed = available
    ? missedBestInWords(found)
    : 'the parameters of the best round are no longer on disk';
  if (missed) console.log(missed);
  if (found.agreed) console.log(`commands use round ${found.agreed}, which the run's peers agree on`);
}

export function addBest(program: Command): void {
  withJson(withStore(program.command('best')))
    .description("Show this peer's validation loss by round, and the round with the lowest loss.")
    .addHelpText(
      'after',
      `
Examples:
  murmur best --store my-run
  murmur export our-model --store my-run --best

A training peer periodically evaluates the shared model on its validation split,
which takes about 1 % of its time. The parameters of the best round are kept on
disk, or recomputed. The results stay on this machine.`,
    )
    .action(async ({ store, json }: StoreOptions) => {
      const found = await bestRound(store);
      const { run: _, ...facts } = found;
      if (json) console.log(JSON.stringify({ ...facts, state: found.state ?? null }));
      else print(found);
    });
}
