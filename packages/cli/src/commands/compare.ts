import { compareModels, type ModelComparison } from '@murmuration/run';
import type { Command } from 'commander';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { counted } from '../words/format.ts';
import { collect, wholeNumber, withJson, withStore } from './options.ts';
import { type PersonalChoice, withProgress } from './personal-option.ts';

const barWidth = 40;

const names = {
  base: 'base model',
  alone: 'trained alone',
  shared: 'shared model',
  personal: 'personal model',
} as const;

const shown = ({ unit }: ModelComparison, loss: number): string =>
  (unit === 'tokens' ? loss / Math.LN2 : loss).toFixed(3);

function comparisonChart(comparison: ModelComparison): readonly string[] {
  const { losses } = comparison;
  const highest = Math.max(...Object.values(losses));
  return Object.entries(names).map(([key, name]) => {
    const loss = losses[key as keyof typeof names];
    const bar = '#'.repeat(Math.max(0, Math.round((barWidth * loss) / highest)));
    return `  ${name.padEnd(16)}${shown(comparison, loss).padStart(7)}  ${bar}`;
  });
}

function verdictInWords(comparison: ModelComparison): string {
  const { verdict, gain, margin } = comparison;
  const gap = `${shown(comparison, Math.abs(gain))} ± ${shown(comparison, margin)}`;
  const difference =
    gain === 0
      ? 'Your personal model has the same loss as the one trained alone.'
      : `Your personal model's loss is ${gap} ${gain > 0 ? 'lower' : 'higher'} than that of the one trained alone.`;
  const verdicts = {
    paid: 'Joining paid off.',
    'not-paid': 'Joining did not pay off on your own data.',
    unclear: 'Your held-out data are too few to tell whether joining paid off.',
  };
  return `${verdicts[verdict]} ${difference}`;
}

async function compare(
  options: PersonalChoice & { readonly json: boolean; readonly data?: string[] },
): Promise<void> {
  const comparison = await withProgress(options, (usual) => compareModels({ ...usual, data: options.data }));
  if (options.json) return console.log(JSON.stringify(comparison));
  const { unit, samples, round, caveat } = comparison;
  const metric = unit === 'tokens' ? 'Bits per byte' : 'Loss';
  sayWrapped(
    `${metric} after round ${round}, on ${counted(samples, 'held-out sample')} (lower is better):`,
    0,
  );
  console.log(`\n${comparisonChart(comparison).join('\n')}\n`);
  sayWrapped(verdictInWords(comparison), 0);
  const commands = unit === 'tokens' ? 'chat, serve' : 'predict';
  sayWrapped(
    comparison.losses.personal === comparison.losses.shared
      ? 'Your personal model equals the shared one, since no local checkpoint was better.'
      : `To use the personal model, pass --personal to ${commands}, eval or export.`,
    0,
  );
  if (caveat) sayWrapped(caveat, 0);
}

export function addCompare(program: Command): void {
  withJson(withStore(program.command('compare')))
    .description(
      'Show whether joining paid off: compare the base model, a model trained on your data alone, the shared ' +
        'model and your personal model on your validation split.',
    )
    .option(
      '-d, --data <path>',
      'test data that no peer has trained on, instead of the validation split; repeatable',
      collect,
    )
    .option('--threads <count>', 'CPU threads (default: half of the cores)', wholeNumber(1, 256))
    .addHelpText(
      'after',
      `
Example:
  murmur compare --store my-run

The first call takes up to twice as long as this peer has trained. Ctrl-C stops
it, and the next call resumes. A difference has its 95 % confidence interval.
Nothing leaves this machine.`,
    )
    .action(compare);
}
