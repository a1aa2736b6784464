/** Writes the newest model where the page says. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { saveModel } from '@murmuration/run';
import { Refusal } from '@murmuration/web';

const textOf = (value: unknown): string => (typeof value === 'string' ? value.trim() : '');

/** The round of the model that was saved at a place before; absent where there is none. */
function savedRound(path: string): string | undefined {
  try {
    return `${JSON.parse(readFileSync(join(path, 'murmuration.json'), 'utf8')).round}`;
  } catch {
    return undefined;
  }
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

function toldOf(path: string, error: unknown): unknown {
  const problem = problems[(error as NodeJS.ErrnoException).code ?? ''];
  return problem ? new Refusal(`${path}: ${problem}`, { status: 409 }, { cause: error }) : error;
}

/** An earlier model is replaced only when the page has asked about that. */
export async function saveAsked(
  directory: string,
  { path: wanted, replaces }: Readonly<Record<string, unknown>>,
): Promise<Readonly<Record<string, string>>> {
  const path = resolve(textOf(wanted) || `${directory}-model`);
  const earlier = replaces === true ? undefined : savedRound(path);
  if (earlier !== undefined) return { path, earlier };
  try {
    const { round } = await saveModel({ directory, path, kind: 'transformers' });
    return { path, round: `${round}` };
  } catch (error) {
    throw toldOf(path, error);
  }
}
