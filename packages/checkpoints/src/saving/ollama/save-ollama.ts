import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TokenizerSource } from '@murmuration/tokenizer';
import type { Checkpoint } from '../../checkpoint.ts';
import { type SaveGgufOptions, saveGguf } from '../gguf/save-gguf.ts';
import { tokenTextsOf } from '../gguf/tokenizer-values.ts';
import { endsOf } from '../tokenizer-files.ts';
import { type ChatLayout, chatLayoutOf } from './chat-layout.ts';
import { modelfile } from './modelfile.ts';

const weights = 'model.gguf';

interface Prompting {
  readonly tokenizer: TokenizerSource | undefined;
  readonly layout: ChatLayout | undefined;
}

/** Ollama puts the BOS token before every prompt if the GGUF file asks for it. A chat has it only where its template does. */
function promptingOf(tokenizer: TokenizerSource | undefined, texts: readonly string[]): Prompting {
  if (!tokenizer?.chat) return { tokenizer, layout: undefined };
  const layout = chatLayoutOf(tokenizer, texts);
  const { begin, ...withoutBegin } = tokenizer;
  const mark = texts[begin ?? -1];
  if (mark === undefined) return { tokenizer, layout };
  const { opening, system } = layout;
  if (![opening, system?.before ?? opening].every((text) => text.startsWith(mark)))
    return { tokenizer: withoutBegin, layout };
  return {
    tokenizer,
    layout: {
      ...layout,
      opening: opening.slice(mark.length),
      system: system && { ...system, before: system.before.slice(mark.length) },
    },
  };
}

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
  const { tokenizer, layout } = promptingOf(source, texts);
  const stops = source ? endsOf(source).map((token) => texts[token] ?? '') : [];
  await saveGguf(join(folder, weights), { ...checkpoint, tokenizer }, options);
  await writeFile(join(folder, 'Modelfile'), modelfile({ weights, layout, stops }), { flush: true });
}
