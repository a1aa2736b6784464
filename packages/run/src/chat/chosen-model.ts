/** Which model generates text: another one by its name, a run's own, or a trunk with its parts. */
import { RunError } from '../errors.ts';
import { partOperations } from '../parts/open-parts.ts';
import type { Following, NewestModel, NewestModelOptions } from '../use/newest-model.ts';

export interface ModelChoice extends Pick<NewestModelOptions, 'best' | 'exact'> {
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
  /** Gets the progress of each download, from 0 to 1. */
  readonly onDownload?: ((what: string, share: number) => void) | undefined;
  /** Cancels the opening, which rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** The other cores may be training. */
export const generationThreads = (): number => Math.max(1, Math.floor(navigator.hardwareConcurrency / 2));

/** Throws `RunError` `bad-option`, and as `openNewestModel` and `openRoutedModel`. */
export async function openChosenModel(choice: ModelChoice, following?: Following): Promise<NewestModel> {
  const { directory, model, part, best, exact, threads = generationThreads(), onDownload, signal } = choice;
  signal?.throwIfAborted();
  if (!Number.isInteger(threads) || threads < 1)
    throw new RunError(`threads: must be a whole number of at least 1, got ${threads}`, {
      code: 'bad-option',
    });
  const { followModel } = await import('../use/newest-model.ts');
  if (model !== undefined) return followModel({ file: model }, { exact, threads });
  if (directory === undefined)
    throw new RunError('Cannot open a model: none is named. Pass `directory` or `model`.', {
      code: 'bad-option',
    });
  const { hasParts } = await partOperations();
  if (part === undefined && (best || !(await hasParts(directory))))
    return followModel({ directory }, { best, exact, threads }, following);
  const { routeModel } = await import('../parts/routed-model.ts');
  return routeModel({ directory, part, exact, threads, onDownload }, choice);
}
