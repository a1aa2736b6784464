/** What `murmur` says without arguments: where things stand, and what one can do next. */
import { relative } from 'node:path';
import { type RunGlance, readRun, statusNow } from '@murmuration/run/read-run';
import { commandLine } from '@murmuration/system/command';
import { printRows } from '../terminal/lay-rows.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { statusRows } from '../words/status-rows.ts';
import { printable } from '../words/text-width.ts';
import { findRuns } from './find-runs.ts';
import { runInWords, type Step } from './run-in-words.ts';

const firstSteps: readonly Step[] = [
  [['train', 'MODEL', '--data', 'PATH'], 'fine-tune a pretrained model with friends'],
  [['page'], 'start or join a run in the browser'],
  [['demo'], 'train one model with four local peers'],
  [['init', '--store', 'my-run'], 'create a run and print its link'],
  [['join', 'LINK', '--data', 'PATH'], 'join a run and train on your data'],
];
const help: Step = [['help'], 'list all commands'];

function saySteps(steps: readonly Step[]): void {
  const commands = steps.map(([words]) => commandLine(words));
  const width = Math.max(...commands.map((command) => command.length)) + 2;
  sayWrapped('\nWhat you can do:');
  steps.forEach(([, purpose], index) => {
    sayWrapped(`  ${(commands[index] as string).padEnd(width)}${purpose}`, width, width + 2);
  });
}

/** All that matters of one run. */
function sayRun(run: RunGlance, nowMs: number): void {
  const { headline, problem, steps } = runInWords(run, nowMs);
  const status = statusNow(run, nowMs);
  sayWrapped(printable(`${run.store}: ${headline}`), 2);
  if (status) printRows(statusRows(status).slice(1));
  if (problem) sayWrapped(`\nProblem: ${problem}.`, 2);
  saySteps([...steps, help]);
}

/** One line for each of several runs. */
function sayRuns(runs: readonly RunGlance[], nowMs: number): void {
  for (const run of runs) {
    const { headline, problem } = runInWords(run, nowMs);
    sayWrapped(printable(`${run.store}: ${headline}${problem ? `. Problem: ${problem}` : ''}`), 2);
  }
  const [first] = runs;
  saySteps([
    [['status', '--store', first?.store ?? ''], 'show the full status of a run'],
    ...firstSteps,
    help,
  ]);
}

export function tellOverview(): void {
  const nowMs = Date.now();
  const runs = findRuns('.').map((folder) => readRun(relative('', folder) || '.'));
  const [run, ...more] = runs;
  if (!run) {
    sayWrapped('There is no run in this directory yet.');
    saySteps([...firstSteps, help]);
  } else if (more.length === 0) sayRun(run, nowMs);
  else sayRuns(runs, nowMs);
}
