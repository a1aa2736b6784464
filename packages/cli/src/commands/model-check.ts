import { FactError, second } from '@murmuration/base';
import type { InspectionProgress } from '@murmuration/engine';
import { knownOf, settledDataPaths, trainingRequest } from '@murmuration/run';
import { exitCodes, formatBytes, formatDuration, stopOnSignals } from '@murmuration/system/command';
import { downloadModels } from '../terminal/preparation-view.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { gradientReport } from '../words/gradient-report.ts';
import { operatorRows, type ShowOptions } from './model-show.ts';

/** Options of `model check`. */
export interface CheckOptions extends ShowOptions {
  readonly size?: Readonly<Record<string, number>>;
  readonly batch: number;
  readonly context: number;
  readonly threads: number;
  readonly data?: string[];
  readonly thorough: boolean;
  readonly timeLimit?: number;
}

/** Gradients are checked for so long, counted from the command's start; the rest of a minute is for the report. */
const checkMs = 50 * second;

/** Where a time limit ends the check earlier, this share of it is for the gradients. */
const limitShare = 0.8;

function progressInWords(progress: InspectionProgress): string {
  switch (progress.stage) {
    case 'preparing':
      return 'loading the model';
    case 'stepping':
      return 'running first training steps';
    case 'checking':
      return `checking gradients: ${progress.checked === 0 ? 'in groups' : `${progress.checked} of ${progress.parameters}`}`;
  }
}

async function inspect(file: string, options: CheckOptions) {
  const { inspectFile } = await import('@murmuration/engine');
  const { batch, context, threads, size = {}, data, samples, tokenizer, thorough, timeLimit } = options;
  const limitMs = timeLimit === undefined ? Number.POSITIVE_INFINITY : timeLimit * second;
  // Usage errors are no findings about the model.
  const [request, paths] = [trainingRequest(options), data && settledDataPaths(data)];
  const view = createTimedLine(progressInWords({ stage: 'preparing' }), { quiet: options.json });
  const stopped = new AbortController();
  const watch = stopOnSignals(() => stopped.abort(), view.tell);
  try {
    return await inspectFile(
      {
        path: file,
        request,
        sizes: { batch, context, named: size },
        threads,
        ...(tokenizer && { tokenizer }),
        ...(paths && { data: paths, dataKind: samples ?? 'arrays' }),
        ...(!thorough && { checkMs: Math.min(checkMs, limitShare * limitMs) - performance.now() }),
      },
      {
        ...(timeLimit !== undefined && { timeoutMs: limitMs }),
        signal: stopped.signal,
        onProgress: (progress) => view.show(progressInWords(progress)),
      },
    );
  } catch (error) {
    if (!(error instanceof FactError)) throw error;
    return { reason: error.message, code: error.code };
  } finally {
    view.close();
    watch.dispose();
  }
}

/** Tries a file's training step: gradients, memory, time. */
export async function checkModel(name: string, typed: CheckOptions): Promise<void> {
  const { model: file, ...given } = await downloadModels({ ...typed, model: name });
  const options = await knownOf(file, given);
  const { readModelFile } = await import('@murmuration/training');
  const found = await inspect(file, options);
  // Whoever stops the check does not wait for a large file to be read once more.
  const isStopped = 'reason' in found && found.code === 'closed';
  const operators = isStopped ? [] : operatorRows(readModelFile(file));
  const without = operators.filter(({ support }) => support === 'unsupported' || support === 'foreign');
  if ('reason' in found) {
    process.exitCode ??= exitCodes.failure;
    if (options.json) console.log(JSON.stringify({ ok: false, ...found, without }));
    else sayWrapped(`Cannot check the model: ${found.reason}`);
    return;
  }
  const { gradients, memory, stepMs, loss } = found;
  const isWrong = gradients.some(({ verdict }) => verdict === 'wrong');
  if (isWrong) process.exitCode = exitCodes.failure;
  if (options.json) {
    console.log(JSON.stringify({ ok: !isWrong, ...found, without }));
    return;
  }
  sayWrapped(
    `loss        ${loss.toFixed(4)}${options.samples === 'text' ? ' nats per token' : ''} on ${options.data ? options.data.join(', ') : 'synthetic samples'}`,
  );
  sayWrapped(`gradients   ${gradientReport(found).join('\n')}`);
  sayWrapped(
    `operators   ${without.length === 0 ? 'all have a gradient rule or are non-differentiable' : `no gradient rule, but not on the path to the loss: ${without.map(({ operator }) => operator).join(', ')}`}`,
  );
  sayWrapped(
    `memory      about ${formatBytes(memory.activations + memory.vectors)}: activations ${formatBytes(memory.activations)}, parameters, gradients and optimizer ${formatBytes(memory.vectors)}${memory.unknown > 0 ? ` (${memory.unknown} values of unknown size not counted)` : ''}`,
  );
  sayWrapped(
    `step        ${stepMs < 1_000 ? `${stepMs.toFixed(1)} ms` : formatDuration(stepMs)} forward and backward, ${options.threads} threads`,
  );
}
