import type { Checkpoint, CheckpointTensor } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import { architectures } from '../../files/gguf/architectures.ts';
import { modelOf, stillDivisor } from '../../files/gguf/configs.ts';
import { createMetadata, type MetadataValue } from '../../files/gguf/metadata.ts';
import { architectureOf, decoderIn } from '../../graph-of.ts';
import { parametersOf } from '../../graphs/rotary.ts';
import { createSettings } from '../../graphs/settings.ts';
import { encodings } from '../encodings.ts';
import { marksOf } from '../settings-files.ts';
import { usualForm } from '../usual-form.ts';
import { forms, type Values } from './settings.ts';
import { tensorsOf, unfit } from './tensors.ts';
import { tokenizerValues } from './tokenizer-values.ts';
import { Decimal, type GgufTensor, writeGguf } from './write-gguf.ts';

export interface SaveGgufOptions {
  /** How matrices are stored; `float16` unless given. Vectors are `float32`. */
  readonly storage?: keyof typeof encodings | undefined;
  /** What the file says of itself. */
  readonly name?: string | undefined;
  readonly description?: string | undefined;
  /** Ends it: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** `general.file_type` of llama.cpp. */
const fileTypes = { float32: 0, float16: 1, q8_0: 7, bfloat16: 32 } as const;

/** Whether GGUF files are written for this `model_type`, or for the decoder of this multimodal one. */
export const hasGgufForm = (type: string): boolean =>
  [type, `${type}_text`, type.replace(/^mistral3$/, 'ministral3')].some((each) => Object.hasOwn(forms, each));

export function formOf({ model_type: type }: Checkpoint['config']): (typeof forms)[string] {
  const form = forms[String(type)];
  if (!form) throw unfit(`the architecture ${type}`);
  return form;
}

/** What a file says of itself, and of the model that it comes from. */
export function generalValues(
  { origin = {} }: Pick<Checkpoint, 'origin'>,
  { storage = 'float16', name, description }: SaveGgufOptions,
): Values {
  const { license, languages, repository } = origin;
  return {
    'general.name': name,
    'general.description': description,
    'general.license': license,
    'general.languages': languages,
    'general.base_model.count': repository === undefined ? undefined : 1,
    'general.base_model.0.repo_url': repository && `https://huggingface.co/${repository}`,
    'general.file_type': fileTypes[storage],
    'general.quantization_version': 2,
  };
}

/** By what the frequencies of positions are divided: in Llama 3, in Gemma 4's full attention, and in Phi 3 for short texts and for long ones. */
function positionFactors(checkpoint: Checkpoint, theta: number): ReadonlyMap<string, GgufTensor> {
  const settings = createSettings(checkpoint.config);
  const scaling = parametersOf(settings, 'full_attention');
  const { frequencies = [] } = decoderIn(checkpoint).layers.at(-1)?.rotary ?? {};
  const divisors = frequencies.map((frequency, pair) =>
    Math.min(theta ** (-pair / frequencies.length) / frequency, stillDivisor),
  );
  const isDivided = ['llama3', 'proportional'].includes(scaling?.optionalText('rope_type') ?? '');
  const lists = {
    rope_freqs: isDivided ? divisors : undefined,
    rope_factors_long: scaling?.optionalNumbers('long_factor'),
    rope_factors_short: scaling?.optionalNumbers('short_factor'),
  };
  return new Map(
    Object.entries(lists).flatMap(([name, factors]): [string, GgufTensor][] => {
      if (!factors) return [];
      const read = (): Float32Array => Float32Array.from(factors);
      const { float32 } = encodings;
      return [[`${name}.weight`, { shape: [factors.length], storage: 'float32', encoding: float32, read }]];
    }),
  );
}

/** Settings of a decoder as text, but for what both sides say in their own way. */
function comparable(checkpoint: Checkpoint): string {
  const { architecture: _, activation: __, isTied: ___, ...decoder } = decoderIn(checkpoint);
  const { settings } = architectureOf(checkpoint.config);
  const activation = createSettings(checkpoint.config, settings).optionalText('hidden_act') ?? '';
  // llama.cpp computes every GELU by its approximation.
  return JSON.stringify({
    ...decoder,
    activation: activation.replace(/^gelu.*/, 'gelu').replace('swish', 'silu'),
  });
}

/** Throws unless the file's settings make the same decoder: a file is never nearly right. */
function checkSettings(
  checkpoint: Checkpoint,
  values: Values,
  tensors: ReadonlyMap<string, CheckpointTensor>,
): void {
  const plain = Object.entries(values).flatMap(([key, value]): [string, MetadataValue][] =>
    value === undefined ? [] : [[key, value instanceof Decimal ? value.value : (value as MetadataValue)]],
  );
  const metadata = createMetadata('the GGUF file', new Map(plain));
  const name = metadata.text('general.architecture');
  const readBack = (): string | undefined => {
    try {
      const config = architectures[name]?.config(modelOf({ metadata, tensors })) ?? {};
      return comparable({ ...checkpoint, config });
    } catch (error) {
      if (error instanceof CheckpointError) return undefined;
      throw error;
    }
  };
  if (comparable(checkpoint) !== readBack()) throw unfit(`some settings of this ${name} model`);
}

/**
 * Writes a model as a GGUF file. One weight is in memory at a time. Adapters are not written. Throws `CheckpointError`
 * `unfit` for a model or tokenizer that such files do not hold exactly.
 */
export async function saveGguf(
  path: string,
  checkpoint: Checkpoint,
  options: SaveGgufOptions = {},
): Promise<void> {
  const { storage = 'float16', signal } = options;
  const plain = { ...usualForm(checkpoint), tokenizer: checkpoint.tokenizer, adapters: [] };
  const form = formOf(plain.config);
  const settings = createSettings(plain.config, architectureOf(plain.config).settings);
  const decoder = decoderIn(plain);
  const values: Values = {
    'general.architecture': form.name,
    'general.type': 'model',
    ...generalValues(checkpoint, options),
    ...Object.fromEntries(
      Object.entries(form.values(decoder, settings)).map(([key, value]) => [`${form.name}.${key}`, value]),
    ),
  };
  const theta = values[`${form.name}.rope.freq_base`];
  const tensors = new Map([
    ...tensorsOf({ ...plain, tensors: form.tensors?.(plain.tensors) ?? plain.tensors }, form.name, storage),
    ...positionFactors(plain, theta instanceof Decimal ? theta.value : 1),
  ]);
  checkSettings(plain, values, tensors);
  const rows = tensors.get('token_embd.weight')?.shape[0] ?? 0;
  const tokenizer =
    checkpoint.tokenizer &&
    tokenizerValues(checkpoint.tokenizer, rows, marksOf(plain).bos_token_id ?? undefined, form.name);
  await writeGguf(path, { ...values, ...tokenizer }, tensors, signal);
}
