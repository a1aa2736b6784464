import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Checkpoint } from '../../checkpoint.ts';
import { type SaveGgufOptions, saveGguf } from '../gguf/save-gguf.ts';
import { tokenTextsOf } from '../gguf/tokenizer-values.ts';
import { endsOf } from '../tokenizer-files.ts';
import { modelfile } from './modelfile.ts';
import { promptingOf } from './prompting.ts';

const weights = 'model.gguf';

/**
 * Writes `model.gguf` and a `Modelfile` for `ollama create` into a folder, which is there. Throws `CheckpointError`
 * `unfit` as `saveGguf` does, and for a chat template that cannot be converted.
 */
export async function saveOllama(
  folder: string,
  checkpoint: Checkpoint,
  options: SaveGgufOptions = {},
): Promise<void> {
  const source = checkpoint.tokenizer;
  const texts = source ? tokenTextsOf(source) : [];
  const { tokenizer, layout } = source?.chat
    ? promptingOf(source, texts)
    : { tokenizer: source, layout: undefined };
  const stops = source ? endsOf(source).map((token) => texts[token] ?? '') : [];
  await saveGguf(join(folder, weights), { ...checkpoint, tokenizer }, options);
  await writeFile(join(folder, 'Modelfile'), modelfile({ weights, layout, stops }), { flush: true });
}
