/** Tiny checkpoints in memory, and the logits that transformers gives for them. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Checkpoint, CheckpointTensor } from '@murmuration/checkpoints';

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
  const file = new URL(`../packages/checkpoints/test/graphs/fixtures/${name}.json.gz`, import.meta.url);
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
