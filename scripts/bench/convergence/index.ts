/**
 * Question `convergence`: how much worse than data-parallel training do peers learn that exchange deltas, and how many
 * bytes do they save? See README.md.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { formatTable } from '../../../packages/cli/src/terminal/table.ts';
import { keepDefault } from '../kept-results.ts';
import { drawChart } from './chart.ts';
import { outcomesOf, type Trainings } from './results.ts';
import { languages, studies, type Trial } from './studies.ts';
import type { Outcome, Point } from './train.ts';

export interface ConvergenceFigures {
  /** Peers, and inner steps of each. */
  readonly R: number;
  readonly steps: number;
  /** Final losses on held-out text, nats per byte; of the first two the mean over the seeds. */
  readonly dataParallelLoss: number;
  readonly oursLoss: number;
  readonly gapPercent: number;
  /** Bytes that a peer sends, data-parallel to ours. */
  readonly bytesTimesFewer: number;
  readonly dilocoLoss: number;
  readonly soloLoss: number;
}

/** Of each language's held-out text. */
const heldOutBytes = 24_000;
const points = 40;

interface Done {
  readonly trial: Trial;
  readonly outcome: Outcome;
}

const lastOf = ({ outcome }: Done): Point => outcome.curve.at(-1) as Point;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Of several seeds: the mean, and how far the furthest is from it. */
function spread(values: readonly number[]): string {
  const middle = mean(values);
  const furthest = Math.max(...values.map((value) => Math.abs(value - middle)));
  return values.length > 1 ? `${middle.toFixed(4)} ± ${furthest.toFixed(4)}` : middle.toFixed(4);
}

/** Trials of one label, its seeds, in the order of the study. */
function grouped(done: readonly Done[]): ReadonlyMap<string, readonly Done[]> {
  const groups = new Map<string, Done[]>();
  for (const each of done) groups.set(each.trial.label, [...(groups.get(each.trial.label) ?? []), each]);
  return groups;
}

/** The mean over the seeds of a label. */
const lossOf = (groups: ReadonlyMap<string, readonly Done[]>, label: string): number =>
  mean((groups.get(label) ?? []).map((run) => lastOf(run).loss));

/** Each label against the one that its study names as its reference. */
function tableOf(done: readonly Done[]): string {
  const groups = grouped(done);
  const rows = [...groups].map(([label, runs]) => {
    const [first] = runs as [Done];
    const reference = groups.get(first.trial.reference) ?? runs;
    const loss = mean(runs.map((run) => lastOf(run).loss));
    const compared = mean(reference.map((run) => lastOf(run).loss));
    const { bytes, tokens } = lastOf(first);
    const { parameters, plan } = first.outcome;
    const parallel = parameters * Float32Array.BYTES_PER_ELEMENT * plan.steps;
    return [
      label,
      spread(runs.map((run) => lastOf(run).loss)),
      `${(100 * (loss / compared - 1)).toFixed(1)} %`,
      (tokens / 1e6).toFixed(1),
      (bytes / 1e6).toFixed(2),
      bytes > 0 ? (parallel / bytes).toFixed(0) : '',
      mean(runs.map(({ outcome }) => outcome.seconds)).toFixed(0),
    ];
  });
  const header = ['training', 'loss', 'above', 'M tokens', 'MB sent', 'times fewer', 's'];
  return formatTable(header, rows);
}

function writeCharts(folder: string, name: string, done: readonly Done[]): void {
  const firstOfEach = [...grouped(done).values()].map(([first]) => first as Done);
  const chartOf = (title: string, xLabel: string, x: (point: Point) => number): string =>
    drawChart({
      title,
      xLabel,
      yLabel: 'held-out loss, nats per byte',
      series: firstOfEach.map(({ trial, outcome }) => ({
        label: trial.label,
        points: outcome.curve.map((point): [number, number] => [x(point), point.loss]),
      })),
    });
  mkdirSync(folder, { recursive: true });
  const write = (against: string, svg: string): void =>
    writeFileSync(join(folder, `${name}-${against}.svg`), svg);
  write(
    'tokens',
    chartOf('Loss against tokens of all peers', 'tokens', ({ tokens }) => tokens),
  );
  write(
    'bytes',
    chartOf('Loss against bytes that a peer sends', 'bytes', ({ bytes }) => bytes),
  );
}

function figuresOf(done: readonly Done[]): ConvergenceFigures {
  const groups = grouped(done);
  const [ours] = groups.get('ours') as [Done];
  const { plan, parameters } = ours.outcome;
  const [dataParallelLoss, oursLoss] = [lossOf(groups, 'data-parallel'), lossOf(groups, 'ours')];
  return {
    R: plan.peers,
    steps: plan.steps,
    dataParallelLoss,
    oursLoss,
    gapPercent: 100 * (oursLoss / dataParallelLoss - 1),
    bytesTimesFewer: (parameters * Float32Array.BYTES_PER_ELEMENT * plan.steps) / lastOf(ours).bytes,
    dilocoLoss: lossOf(groups, 'DiLoCo'),
    soloLoss: lossOf(groups, 'alone'),
  };
}

/** The trials of a study, those trained that `keep` does not hold. */
async function play(trials: readonly Trial[], trainings: Trainings): Promise<Done[]> {
  const texts = (await prepareCorpus(join(trainings.keep, 'texts'), languages)).map(({ folder }) => folder);
  const settings = { texts, heldOutBytes, points };
  const outcomes = await outcomesOf(
    trials.map(({ plan }) => plan),
    settings,
    trainings,
  );
  return trials.map((trial, index) => ({ trial, outcome: outcomes[index] as Outcome }));
}

/**
 * By how many percent the held-out loss is higher after the same tokens when peers train 12 of 40 steps on top of what
 * is being certified, as they do over a slow link, than when they wait.
 */
export async function lossCostOfOverlap(quick: boolean): Promise<number> {
  const [waits, overlaps] = ['overlap 0', 'overlap 12'];
  const trials = studies.overlap?.filter(({ label }) => label === waits || label === overlaps) ?? [];
  const groups = grouped(await play(trials, { keep: keepDefault, workers: 2, quick }));
  return 100 * (lossOf(groups, overlaps) / lossOf(groups, waits) - 1);
}

/** Which studies, where their trainings are kept, where curves go, and how many trainings run at a time. */
function readOptions(options: readonly string[]) {
  const { values } = parseArgs({
    args: [...options],
    options: {
      study: { type: 'string', default: 'final' },
      keep: { type: 'string', default: keepDefault },
      quick: { type: 'boolean', default: false },
      charts: { type: 'string' },
      workers: { type: 'string', default: '2' },
    },
  });
  const { study, keep, quick } = values;
  const charts = values.charts ?? join(quick ? keep : import.meta.dirname, 'curves');
  const workers = Number(values.workers);
  if (!Number.isInteger(workers) || workers < 1)
    throw new Error(`--workers: expected a whole number of at least 1, got ${values.workers}`);
  const names = study === 'all' ? Object.keys(studies) : [study];
  if (!names.every((name) => Object.hasOwn(studies, name)))
    throw new Error(`--study: expected all or one of ${Object.keys(studies).join(', ')}, got ${study}`);
  return { names, charts, trainings: { keep, workers, quick } };
}

/** The figures of `final` where it is among the studies, otherwise the losses of each one's trainings. */
export async function bench(options: readonly string[]): Promise<object> {
  const { names, charts, trainings } = readOptions(options);
  let figures: ConvergenceFigures | undefined;
  const losses: Record<string, Record<string, number>> = {};
  for (const name of names) {
    const done = await play(studies[name] ?? [], trainings);
    console.log(`\n${name}\n\n${tableOf(done)}`);
    const groups = grouped(done);
    losses[name] = Object.fromEntries([...groups.keys()].map((label) => [label, lossOf(groups, label)]));
    if (name !== 'final') continue;
    writeCharts(charts, name, done);
    figures = figuresOf(done);
  }
  return figures ?? losses;
}
