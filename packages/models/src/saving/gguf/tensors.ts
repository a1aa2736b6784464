/** Weights by llama.cpp's names, and in its order of rows. */
import type { Checkpoint, CheckpointTensor } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import { architectures } from '../../files/gguf/architectures.ts';
import type { Restore } from '../../files/gguf/restore.ts';
import { architectureOf } from '../../graph-of.ts';
import { encodings } from '../encodings.ts';
import type { GgufTensor } from './write-gguf.ts';

export const unfit = (what: string): CheckpointError =>
  new CheckpointError(
    `Cannot export to GGUF: ${what} cannot be stored in this format. Export a folder instead.`,
    {
      code: 'unfit',
    },
  );

interface Place {
  /** A weight's whole name in the file, and that without its layer and kind. */
  readonly place: string;
  readonly part: string;
  readonly restore: Restore | undefined;
}

/** @param name As `general.architecture` has it. */
export function placeOf(given: string, name: string, config: Checkpoint['config']): Place {
  const {
    names,
    layers,
    layerNames,
    oddNames = {},
    restores = {},
  } = architectures[name] as (typeof architectures)[string];
  const { heads } = architectureOf(config).weights;
  const layerPattern = new RegExp(`^${layers.replaceAll('.', '\\.')}\\.(\\d+)\\.(.+)$`);
  const partOf = (known: Readonly<Record<string, string>>, wanted: string): string | undefined =>
    Object.keys(known).find((part) => known[part] === wanted);
  const [, index, whole = ''] = layerPattern.exec(given) ?? [];
  const odd = partOf(oddNames, whole);
  if (odd !== undefined) return { place: `blk.${index}.${odd}`, part: odd, restore: restores[odd] };
  const [, stem = given, kind = ''] = /^(.*)\.(weight|bias)$/.exec(given) ?? [];
  const [, layer, inner = ''] = layerPattern.exec(stem) ?? [];
  const ofAll = heads.includes(stem) ? 'output' : partOf(names, stem);
  const part = layer === undefined ? ofAll : partOf(layerNames, inner);
  if (part === undefined) throw unfit(`the weight ${given}`);
  const place = layer === undefined ? part : `blk.${layer}.${part}`;
  return { place: `${place}.${kind}`, part, restore: restores[part] };
}

export const tensorsOf = (
  { config, tensors }: Pick<Checkpoint, 'config' | 'tensors'>,
  name: string,
  storage: keyof typeof encodings,
): Map<string, GgufTensor> =>
  new Map(
    [...tensors].map(([given, tensor]): [string, GgufTensor] => {
      const { place, part, restore } = placeOf(given, name, config);
      return [place, converted(tensor, { part, storage, config, restore })];
    }),
  );

export function converted(
  { shape, read }: CheckpointTensor,
  {
    part,
    storage,
    config,
    restore,
  }: {
    readonly part: string;
    readonly storage: keyof typeof encodings;
    readonly config: Checkpoint['config'];
    readonly restore: Restore | undefined;
  },
): GgufTensor {
  // llama.cpp computes with the kernels of convolutions in float32 only.
  const isVector = shape.length !== 2 || part === 'position_embd';
  const ownShape = restore ? restore.shape(shape) : shape;
  const fits = (ownShape.at(-1) ?? 0) % encodings[storage].blockValues === 0;
  return {
    shape: ownShape,
    storage,
    encoding: encodings[isVector ? 'float32' : fits ? storage : 'float16'],
    read: () => (restore ? restore.convert(read(), shape, config) : read()),
  };
}
