import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TokenizerSource } from '@murmuration/tokenizer';
import type { Checkpoint } from '../checkpoint.ts';
import { endsOf, tokenizerFiles } from './tokenizer-files.ts';

type Json = Readonly<Record<string, unknown>>;

/** Settings that `transformers` refuses, or warns of, unless they have a point. */
const decimals =
  /("(?:\w+_softcapping|\w*factor|rope_theta|crop_pct)": |"time_step_limit": \[\s*)(-?\d+)(?=,?\n)/g;

/** Writes some JSON as people read it. */
export const writeJson = (path: string, value: unknown): Promise<void> =>
  writeFile(path, `${JSON.stringify(value, undefined, 2).replace(decimals, '$1$2.0')}\n`, {
    flush: true,
  });

/** The tokens that begin and end texts, by the names of `transformers`. */
export interface Marks {
  readonly bos_token_id?: number | null;
  /** Of answers, too. */
  readonly eos_token_id?: number | readonly number[] | null;
}

export function marksOf({ config, tokenizer }: Pick<Checkpoint, 'config' | 'tokenizer'>): Marks {
  if (!tokenizer) return {};
  const isToken = (id: unknown): id is number => typeof id === 'number';
  const ends = [...new Set([...endsOf(tokenizer), ...[config.eos_token_id].flat().filter(isToken)])];
  const begin = isToken(config.bos_token_id) ? config.bos_token_id : tokenizer.begin;
  return {
    bos_token_id: begin ?? tokenizer.end ?? null,
    eos_token_id: ends.length > 1 ? ends : (ends[0] ?? null),
  };
}

/** Writes what stands beside the weights: the tokenizer, and when a model that writes is done. */
export async function writeSettings(
  folder: string,
  { config, tokenizer }: Pick<Checkpoint, 'config' | 'tokenizer'>,
  more: Json,
): Promise<void> {
  const marks = marksOf({ config, tokenizer });
  await writeJson(join(folder, 'config.json'), { ...config, ...marks, ...more });
  await writeJson(join(folder, 'generation_config.json'), {
    ...marks,
    pad_token_id: config.pad_token_id ?? undefined,
  });
  if (tokenizer) await writeTokenizer(folder, tokenizer);
}

export const writeTokenizer = (folder: string, tokenizer: TokenizerSource): Promise<void> =>
  writeFiles(folder, tokenizerFiles(tokenizer));

export async function writeFiles(folder: string, files: Readonly<Record<string, Uint8Array>>): Promise<void> {
  for (const [name, content] of Object.entries(files))
    await writeFile(join(folder, name), content, { flush: true });
}
