/**
 * A folder of safetensors whose architecture need not be known. Its model has no operators: it names the weights, and
 * carries the folder's settings and tokenizer unread. No code travels.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Model, parametersKey } from '@murmuration/graph';
import type { Checkpoint } from '../../checkpoint.ts';
import { carriedBytesMax } from '../../defaults.ts';
import { CheckpointError } from '../../errors.ts';
import { remembering } from '../../remembered.ts';
import { missingError } from './missing-error.ts';
import { readConfig } from './open-folder.ts';
import { readOrigin } from './read-origin.ts';
import { readSafetensors } from './read-safetensors.ts';
import { readShards } from './read-shards.ts';

/** By name, so that nothing else of a founder's folder is published, and an export writes nothing else. */
const carried =
  /^((adapter_|generation_|tokenizer_|preprocessor_|processor_)?config\.json|(tokenizer|special_tokens_map|added_tokens|vocab|normalizer|params)\.json|(merges|vocab)\.txt|(tokenizer|spiece|sentencepiece\.bpe)\.model|chat_template\.(jinja|json)|LICENSE)$/;

function tensorsIn(folder: string, names: readonly string[]): Checkpoint['tensors'] {
  const lists = names.filter((name) => name.endsWith('.safetensors.index.json'));
  const files = lists.length > 0 ? lists : names.filter((name) => /^[^.].*\.safetensors$/.test(name));
  const name = files.find((each) => each.startsWith('model.')) ?? files[0];
  if (!name) throw missingError(folder, names, 'safetensors file');
  if (files.length > 1 && !name.startsWith('model.'))
    throw new CheckpointError(
      `${folder} has several sets of weights: ${files.slice(0, 3).join(', ')}. Keep one, or add the index of its shards.`,
      { code: 'bad-checkpoint', path: folder },
    );
  return lists.length > 0 ? readShards(folder, name) : readSafetensors(join(folder, name));
}

function* valuesOf(folder: string, tensors: Checkpoint['tensors']): Generator<Float32Array> {
  for (const [name, { read }] of tensors) {
    const values = read();
    for (let at = 0; at < values.length; at++)
      if (!Number.isFinite(values[at]))
        throw new CheckpointError(
          `${folder}: ${name} contains ${values[at]}. Use a checkpoint whose weights are finite.`,
          {
            code: 'bad-checkpoint',
            path: folder,
            name,
          },
        );
    yield values;
  }
}

/** The model, and its weights in order. Throws `CheckpointError`. */
export function openGraphless(folder: string): {
  readonly graph: Model;
  parameters(): Iterable<Float32Array>;
} {
  const names = readdirSync(folder).toSorted();
  // Refuses quantized weights.
  if (names.includes('config.json')) readConfig(join(folder, 'config.json'), folder);
  const tensors = new Map([...tensorsIn(folder, names)].filter(([, { shape }]) => !shape.includes(0)));
  if (tensors.size === 0) throw missingError(folder, [], 'floating-point weights');
  const initializers = names
    .filter((name) => carried.test(name))
    .map((name) => ({ name, data: new Uint8Array(readFileSync(join(folder, name))) }))
    .map((file) => ({ ...file, type: 'uint8', shape: [file.data.length] }) as const);
  if (initializers.reduce((sum, { data }) => sum + data.length, 0) > carriedBytesMax)
    throw new CheckpointError(
      `${folder}: the settings and tokenizer exceed ${carriedBytesMax / 2 ** 20} MiB. Remove the tokenizer's files, and share them separately.`,
      { code: 'unfit', path: folder },
    );
  const inputs = [...tensors].map(([name, { shape }]) => ({ name, type: 'float32', shape }) as const);
  const declarations = inputs.map(({ name, shape }) => ({
    name,
    shape,
    initial: { kind: 'given' },
    decays: false,
  }));
  const graph = { name: 'weights', nodes: [], inputs, outputs: [], initializers };
  const model = remembering(
    { irVersion: 10, producer: 'murmuration', opsets: { '': 20 }, metadata: {}, graph },
    { config: {}, tensors, tokenizer: undefined, ...readOrigin(folder) },
  );
  return {
    graph: { ...model, metadata: { ...model.metadata, [parametersKey]: JSON.stringify(declarations) } },
    parameters: () => valuesOf(folder, tensors),
  };
}

/** The files that such a model carries, by name. */
export const carriedFilesOf = ({ graph }: Model): Readonly<Record<string, Uint8Array>> =>
  Object.fromEntries(
    graph.initializers.flatMap(({ name, data }) =>
      carried.test(name) && data instanceof Uint8Array ? [[name, data]] : [],
    ),
  );
