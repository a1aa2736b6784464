import { join } from 'node:path';
import type { Checkpoint, CheckpointAdapter } from '../checkpoint.ts';
import { turned } from '../computed-tensors.ts';
import { CheckpointError } from '../errors.ts';
import { architectureOf } from '../graph-of.ts';
import { isSpeechModel } from '../speech/whisper.ts';
import { encodings } from './encodings.ts';
import type { SaveFolderOptions } from './save-folder.ts';
import { writeJson, writeTokenizer } from './settings-files.ts';
import { lastPart, usualForm } from './usual-form.ts';
import { writeSafetensors } from './write-safetensors.ts';

export interface SaveAdaptersOptions extends Pick<SaveFolderOptions, 'storage' | 'signal'> {
  /** Where programs get the model that the adapters change: its name at Hugging Face, or a path. */
  readonly base?: string | undefined;
}

/** The part of a network that has a weight. */
const moduleOf = ({ weight }: CheckpointAdapter): string => weight.replace(/\.weight$/, '');
export const rankOf = ({ a }: CheckpointAdapter): number => a.shape[1] ?? 0;

/** Short names, as people write them, where these mean the same modules; else each module by its whole name. */
function targetsOf(adapted: readonly string[], weights: Iterable<string>): readonly string[] {
  const short = new Set(adapted.map(lastPart));
  const all = [...weights].filter((name) => name.endsWith('.weight')).map((name) => name.slice(0, -7));
  const isExact = all.every((name) => !short.has(lastPart(name)) || adapted.includes(name));
  return isExact ? [...short] : adapted;
}

/** What one value is for most adapters, and for each of the others. */
function commonOf(adapters: readonly CheckpointAdapter[], read: (adapter: CheckpointAdapter) => number) {
  const common = read(adapters[0] as CheckpointAdapter);
  const others = adapters.filter((adapter) => read(adapter) !== common);
  return { common, others: Object.fromEntries(others.map((each) => [moduleOf(each), read(each)])) };
}

export function checkAdapters(adapters: readonly CheckpointAdapter[]): void {
  if (adapters.length === 0)
    throw new CheckpointError(
      'Cannot export LoRA adapters: the model has none. Export the full model instead.',
      { code: 'unfit' },
    );
}

/**
 * Writes a checkpoint's adapters into a folder, which is there, as `peft` saves them: `adapter_config.json`,
 * `adapter_model.safetensors`, and the tokenizer. Throws `CheckpointError` `unfit` for a checkpoint without any.
 */
export async function saveAdapters(
  folder: string,
  checkpoint: Checkpoint,
  { storage = 'float32', base, signal }: SaveAdaptersOptions = {},
): Promise<void> {
  const isSpeech = isSpeechModel(checkpoint.config);
  const { adapters = [], tensors } = isSpeech ? checkpoint : usualForm(checkpoint);
  checkAdapters(adapters);
  const ranks = commonOf(adapters, rankOf);
  const alphas = commonOf(adapters, (adapter) => adapter.scale * rankOf(adapter));
  await writeJson(join(folder, 'adapter_config.json'), {
    peft_type: 'LORA',
    task_type: isSpeech ? null : 'CAUSAL_LM',
    base_model_name_or_path: base ?? null,
    inference_mode: true,
    r: ranks.common,
    lora_alpha: alphas.common,
    rank_pattern: ranks.others,
    alpha_pattern: alphas.others,
    lora_dropout: 0,
    bias: 'none',
    fan_in_fan_out: !isSpeech && architectureOf(checkpoint.config).weights.inputsFirst === true,
    target_modules: targetsOf(adapters.map(moduleOf), tensors.keys()),
  });
  if (checkpoint.tokenizer && !isSpeech) await writeTokenizer(folder, checkpoint.tokenizer);
  await writeSafetensors(join(folder, 'adapter_model.safetensors'), {
    encoding: encodings[storage],
    signal,
    tensors: adapters.flatMap((adapter) => {
      const name = `base_model.model.${moduleOf(adapter)}`;
      return [
        [`${name}.lora_A.weight`, turned(adapter.a)],
        [`${name}.lora_B.weight`, turned(adapter.b)],
      ] as const;
    }),
  });
}
