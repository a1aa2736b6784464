import { join } from 'node:path';
import { speechRate, windowSamples, windowTokens } from '@murmuration/base';
import type { Checkpoint } from '../../checkpoint.ts';
import { frameSamples, hopSamples } from '../../speech/log-mel.ts';
import { vocabularyOf, whisperOf } from '../../speech/whisper.ts';
import { type SaveFolderOptions, writeWeights } from '../save-folder.ts';
import { writeFiles, writeJson } from '../settings-files.ts';
import { jsonFile } from '../tokenizer-files.ts';
import { saveGgml } from './save-ggml.ts';

const ggmlName = 'ggml-model.bin';

/** Settings of generation that older files have in `config.json`. */
const staleSettings = /^(_name_or_path|dtype|max_length|forced_decoder_ids|(begin_)?suppress_tokens)$/;

/** The tokenizer's and the processor's files, and how to generate: in the run's language, with no text suppressed. */
export async function saveWhisperSettings(
  folder: string,
  checkpoint: Checkpoint,
  language: string,
): Promise<void> {
  const { tokens, merges, added, languages, marks } = vocabularyOf(checkpoint.tokenizer);
  const specials = Object.keys(added).filter((name) => (added[name] as number) <= marks.noTimestamps);
  const files = {
    'generation_config.json': {
      decoder_start_token_id: marks.start,
      ...Object.fromEntries(['bos', 'eos', 'pad'].map((name) => [`${name}_token_id`, marks.end])),
      prev_sot_token_id: marks.previous,
      no_timestamps_token_id: marks.noTimestamps,
      is_multilingual: true,
      language: `<|${language}|>`,
      task: 'transcribe',
      lang_to_id: Object.fromEntries(Object.entries(languages).map(([code, id]) => [`<|${code}|>`, id])),
      task_to_id: { transcribe: marks.transcribe, translate: added['<|translate|>'] },
      begin_suppress_tokens: [marks.end],
      suppress_tokens: specials
        .map((name) => added[name])
        .filter((id) => id !== marks.end && id !== marks.noTimestamps),
      max_initial_timestamp_index: 50,
      max_length: windowTokens,
    },
    'preprocessor_config.json': {
      feature_extractor_type: 'WhisperFeatureExtractor',
      processor_class: 'WhisperProcessor',
      feature_size: whisperOf(checkpoint.config).melBins,
      sampling_rate: speechRate,
      chunk_length: windowSamples / speechRate,
      n_fft: frameSamples,
      hop_length: hopSamples,
    },
    'tokenizer_config.json': {
      tokenizer_class: 'WhisperTokenizer',
      ...Object.fromEntries(['bos', 'eos', 'pad', 'unk'].map((name) => [`${name}_token`, '<|endoftext|>'])),
      additional_special_tokens: specials,
      clean_up_tokenization_spaces: false,
    },
    'vocab.json': tokens,
    'added_tokens.json': added,
  };
  for (const [name, content] of Object.entries(files))
    await writeFiles(folder, { [name]: jsonFile(content) });
  await writeFiles(folder, {
    'tokenizer.json': checkpoint.tokenizer?.file as Uint8Array,
    'merges.txt': new TextEncoder().encode(`#version: 0.2\n${merges.join('\n')}\n`),
  });
}

/** Writes a folder for `transformers`, with the file of whisper.cpp in it. Throws as `saveFolder`. */
export async function saveWhisper(
  folder: string,
  checkpoint: Checkpoint,
  options: SaveFolderOptions & { readonly language: string },
): Promise<void> {
  const settings = Object.entries(checkpoint.config).filter(([name]) => !staleSettings.test(name));
  await writeJson(join(folder, 'config.json'), {
    ...Object.fromEntries(settings),
    torch_dtype: options.storage ?? 'float32',
  });
  await saveWhisperSettings(folder, checkpoint, options.language);
  await writeWeights(folder, checkpoint.tensors, options);
  await saveGgml(join(folder, ggmlName), checkpoint, options.signal);
}
