/** Exports the newest model as the dashboard asks. It runs in the worker. */

import { exportedRound, nextStepsOf, type SaveModelOptions, saveModel } from '@murmuration/run';
import { quoted } from '@murmuration/system/command';
import { Refusal } from '@murmuration/system/web';
import type { ExportFormat } from '../actions.ts';

export interface ExportRequest {
  readonly format: ExportFormat;
  /** Absolute. */
  readonly path: string;
  /** Whether an earlier export at the path may be replaced. */
  readonly replaces: boolean;
}

/** What the system says of a place where nothing can be written, by its codes. */
const problems: Readonly<Record<string, string>> = {
  EACCES: 'permission denied. Choose a folder that you can write to.',
  EPERM: 'permission denied. Choose a folder that you can write to.',
  EROFS: 'the file system is read-only. Choose another folder.',
  ENOENT: 'the folder cannot be created. Check the path, or choose another folder.',
  ENAMETOOLONG: 'the name is too long. Choose a shorter one.',
  ENOSPC: 'the disk is full. Free up space, or choose a folder on another disk.',
};

function kindOf({ format, path }: ExportRequest): SaveModelOptions['kind'] {
  if (format !== 'adapter') return format;
  return /\.gguf$/i.test(path) ? 'gguf-adapter' : 'peft';
}

/** Replaces nothing but an earlier export, and that only with `replaces`. */
export async function saveAsked(
  directory: string,
  request: ExportRequest,
  signal: AbortSignal,
): Promise<Readonly<Record<string, string>>> {
  const { path, replaces } = request;
  const kind = kindOf(request);
  try {
    const earlier = await exportedRound(path);
    if (earlier !== undefined && !replaces) return { path, earlier: `${earlier}` };
    const { round, name } = await saveModel({ directory, path, kind, signal });
    const steps = nextStepsOf(kind, path, name);
    const next = steps && (steps.ollamaCreate ?? `llama-cli -m ${quoted(path)}`);
    return { path, round: `${round}`, ...(next && { next }), ...steps };
  } catch (error) {
    const problem = problems[(error as NodeJS.ErrnoException).code ?? ''];
    throw problem ? new Refusal(`${path}: ${problem}`, { status: 409 }, { cause: error }) : error;
  }
}
