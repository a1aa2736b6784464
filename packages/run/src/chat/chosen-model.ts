/** Which model generates text: another one by its name, a run's own, or a trunk with its parts. */

import type { Following } from '../create/progress.ts';
import { resolveModel } from '../create/resolve-model.ts';
import { badOption } from '../errors.ts';
import { partOperations } from '../parts/open-parts.ts';
import type { NewestModel, NewestModelOptions, Polling } from '../use/newest-model.ts';

/** `signal` cancels only the opening. */
export interface ModelChoice
  extends Following,
    Pick<NewestModelOptions, 'best' | 'round' | 'personal' | 'exact'> {
  /** The data directory of a run. */
  readonly directory?: string | undefined;
  /** Another model instead: a Hugging Face name or folder, a GGUF file, or an export. */
  readonly model?: string | undefined;
  /** Of a model with parts: the one that answers. By default, the one with the lowest loss on the questions. */
  readonly part?: string | undefined;
  /**
   * Of a model with parts: follows new offers, which keeps the process alive until `close`. By default, the parts are
   * downloaded on opening.
   */
  readonly staysOnline?: boolean | undefined;
  /** CPU threads; half of the cores by default. */
  readonly threads?: number | undefined;
}

/** The other cores may be training. */
export const generationThreads = (): number => Math.max(1, Math.floor(navigator.hardwareConcurrency / 2));

/** Throws `RunError` `bad-option`, and as `openNewestModel` and `openRoutedModel`. */
export async function openChosenModel(choice: ModelChoice, polling?: Polling): Promise<NewestModel> {
  const { directory, model, part, best, round, personal, exact, onProgress, signal } = choice;
  const { threads = generationThreads(), staysOnline = false } = choice;
  signal?.throwIfAborted();
  if (!Number.isInteger(threads) || threads < 1)
    throw badOption(`threads: must be a whole number of at least 1, got ${threads}`);
  if ((round !== undefined || personal) && (model ?? part) !== undefined)
    throw badOption(
      `Cannot combine \`${personal ? 'personal' : 'round'}\` with \`model\` or \`part\`. Pass only one of them.`,
    );
  const { followModel } = await import('../use/newest-model.ts');
  if (model !== undefined) {
    const { path } = await resolveModel(model, { kind: 'generation' }, choice);
    return followModel({ file: path }, { exact, threads });
  }
  if (directory === undefined)
    throw badOption('Cannot open a model: none is named. Pass `directory` or `model`.');
  const { hasParts, openRoutedModel } = await partOperations();
  if (part === undefined && (best || personal || round !== undefined || !(await hasParts(directory))))
    return followModel({ directory }, { best, round, personal, exact, threads }, polling);
  const onDownload = (name: string, share: number): void =>
    onProgress?.({ kind: 'downloading', name, share });
  return openRoutedModel({ directory, part, exact, threads, onDownload, staysOnline, signal });
}
