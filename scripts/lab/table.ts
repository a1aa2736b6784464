/** An experiment's results in 80 columns. */
import type { Comparison } from './compare.ts';

const rows: Readonly<Record<string, readonly [label: string, digits: number]>> = {
  keptPercent: ['general ability kept, %', 1],
  generalPercent: ['general score kept, %', 1],
  canaries: ['canaries extracted', 1],
  extracted: ['canaries, by all attacks', 1],
  answerBits: ['loss of an answer, bits', 3],
  secretBits: ['loss of a canary, bits', 1],
  membershipAuc: ['membership inference, AUC', 3],
  rounds: ['rounds', 1],
  sentMB: ['sent by a peer, MB', 3],
  trainingSeconds: ['training, processor s', 1],
  scoringSeconds: ['scoring, processor s', 1],
};

const wrapped = (text: string): string => text.replace(/(.{1,78})(?: +|$)/g, '$1\n  ').trimEnd();

const lineOf = (label: string, value: string, difference = '', interval = '', mark = ''): string =>
  `  ${label.padEnd(26)}${value.padStart(11)}${difference.padStart(13)}${interval.padStart(25)} ${mark}`.trimEnd();

function rowOf([name, { mean, difference }]: [string, Comparison['figures'][string]]): string {
  const [label, digits] = rows[name] ?? [name.replace('score.', '  of peer '), 3];
  const signed = (value: number): string =>
    `${value > 0 ? '+' : ''}${value !== 0 && Math.abs(value) < 10 ** -digits ? value.toExponential(0) : value.toFixed(digits)}`;
  if (!difference) return lineOf(label, mean.toFixed(digits));
  const { mean: center, margin } = difference;
  const interval =
    margin === null ? 'needs 2 seeds' : `${signed(center - margin)} to ${signed(center + margin)}`;
  return lineOf(
    label,
    mean.toFixed(digits),
    signed(center),
    interval,
    margin !== null && Math.abs(center) > margin ? '*' : '',
  );
}

function blockOf({ name, trials, figures, isIdentical }: Comparison, at: number): string {
  const finished = trials.filter((trial) => trial !== null);
  const events = [...new Set(finished.flatMap((trial) => trial.events))];
  return [
    wrapped(`${name} (${finished.length} of ${trials.length} seeds)`),
    finished.length > 0 &&
      (at === 0 ? lineOf('', 'mean') : lineOf('', 'mean', 'difference', '95 % interval')),
    ...Object.entries(figures).map(rowOf),
    events.length > 0 && wrapped(`  Events: ${events.join(', ')}`),
    isIdentical && "  The state roots equal the baseline's: these settings changed nothing.",
  ]
    .filter(Boolean)
    .join('\n');
}

export const tableOf = (metric: string, arms: readonly Comparison[]): string =>
  [
    wrapped(`Score: ${metric}.`),
    ...arms.map(blockOf),
    ...(arms.length > 1
      ? ['Differences from the baseline are paired by seed. *: the interval excludes 0.']
      : []),
  ].join('\n\n');
