/** `--personal`, for the commands that use a model. */

import { type PersonalProgress, trainPersonal } from '@murmuration/run';
import { stopOnSignals } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { printError } from '../print-error.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { readingLine } from '../words/progress-in-words.ts';

export interface PersonalChoice {
  readonly store: string;
  readonly personal?: boolean | undefined;
  readonly threads?: number | undefined;
  readonly allowUnprotected?: boolean | undefined;
}

export const personalOption = (): Option =>
  new Option(
    '--personal',
    'use your personal model: the shared one after a short local fine-tuning on your data, made on first use',
  ).conflicts(['best', 'round', 'release', 'model', 'part', 'allSites', 'report']);

export const withConsent = (command: Command): Command =>
  command.option(
    '--allow-unprotected',
    'let the personal model leave this machine, although it lacks the protection of --privacy or --sites',
  );

const activities = {
  personal: 'fine-tuning your personal model',
  baseline: 'training the local-only baseline',
  alone: 'fine-tuning the local-only baseline',
  evaluating: 'evaluating the four models',
} as const;

const progressInWords = (progress: PersonalProgress): string | undefined =>
  progress.kind === 'reading'
    ? readingLine(progress.progress)
    : `${activities[progress.kind]}, ${Math.floor(100 * progress.share)} %`;

/** Shows the progress on standard error. Ctrl-C ends the work, and then the process. */
export async function withProgress<Result>(
  { store: directory, threads }: PersonalChoice,
  work: (options: Parameters<typeof trainPersonal>[0]) => Promise<Result>,
): Promise<Result> {
  const stop = new AbortController();
  // A step can take longer than a stop usually may, and the baseline's checkpoint is saved after it.
  const signals = stopOnSignals(
    () => stop.abort(),
    undefined,
    () => true,
  );
  const line = createTimedLine('opening the run');
  function onProgress(progress: PersonalProgress): void {
    const words = progressInWords(progress);
    if (words) line.show(words);
  }
  try {
    return await work({ directory, threads, signal: stop.signal, onProgress });
  } finally {
    line.close();
    signals.dispose();
    if (stop.signal.aborted) process.exit();
  }
}

/** Trains the personal model if it is chosen, and outdated. */
export async function havePersonal(choice: PersonalChoice): Promise<void> {
  if (!choice.personal) return;
  const { round, steps, caveat } = await withProgress(choice, trainPersonal);
  if (steps === 0)
    printError(
      `Note: your personal model equals the shared model of round ${round}, since no local checkpoint was better.`,
    );
  if (caveat) printError(`Warning: ${caveat}`);
}
