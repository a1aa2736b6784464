/** Tiny checkpoints in memory, and the logits that transformers gives for them. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { createRandom } from '@murmuration/base';
import type { Checkpoint, CheckpointTensor } from '@murmuration/models';

interface Packed {
  readonly shape: readonly number[];
  readonly data: string;
}

interface Content {
  readonly config: Record<string, unknown>;
  readonly tensors: Readonly<Record<string, Packed>>;
  readonly tokens: readonly (readonly number[])[];
  readonly logits: Packed;
}

export interface Fixture {
  readonly checkpoint: Checkpoint;
  readonly tokens: readonly (readonly number[])[];
  readonly logits: Float32Array;
}

const valuesOf = ({ data }: Packed): Float32Array =>
  new Float32Array(Uint8Array.from(Buffer.from(data, 'base64')).buffer);

export function readFixture(name: string): Fixture {
  const file = new URL(`../packages/models/test/graphs/fixtures/${name}.json.gz`, import.meta.url);
  const content = JSON.parse(gunzipSync(readFileSync(file)).toString()) as Content;
  const tensors = Object.entries(content.tensors).map(([key, packed]): [string, CheckpointTensor] => [
    key,
    { shape: packed.shape, storage: 'float32', read: () => valuesOf(packed) },
  ]);
  return {
    checkpoint: { config: content.config, tensors: new Map(tensors), tokenizer: undefined },
    tokens: content.tokens,
    logits: valuesOf(content.logits),
  };
}

/**
 * The fixture `llama`, eight times as wide and with random weights. Its matrices are large enough to be stored as frozen
 * weights, on any number of bits. Their mean is above zero, so that the zero points of 4 bits matter.
 */
export function wideLlama(): Omit<Fixture, 'logits'> {
  const { checkpoint, tokens } = readFixture('llama');
  const random = createRandom('wide');
  const tensors = [...checkpoint.tensors].map(([name, tensor]): [string, CheckpointTensor] => {
    const shape = tensor.shape.map((size) => (size === checkpoint.config.vocab_size ? size : 8 * size));
    const length = shape.reduce((product, size) => product * size, 1);
    const values = Float32Array.from({ length }, () => (random.unit() - 0.45) / 4);
    return [name, { shape, storage: 'float32', read: () => values }];
  });
  const config = { ...checkpoint.config, hidden_size: 128, intermediate_size: 192, head_dim: 64 };
  return { checkpoint: { config, tensors: new Map(tensors), tokenizer: undefined }, tokens };
}
