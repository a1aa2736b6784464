/** Refuses a model that is too large, from its header. Every figure is a lower bound: what could work is never refused. */
import type { FrozenBits, Trainable } from '@murmuration/autodiff';
import { blobChunkBytes, blobChunksMax, type RunConfig } from '@murmuration/base';
import { checkArchitecture, type ModelHeader, weightShapes } from '@murmuration/checkpoints';
import { countOf } from '@murmuration/onnx';
import { RunError } from '../errors.ts';

/** What a model is needed for. */
export type ModelUse =
  | {
      readonly kind: 'training';
      readonly trains: Trainable;
      readonly frozenBits: FrozenBits;
      /** What limits the parameters that train; the most frugal choice unless given. */
      readonly optimizer?: RunConfig['inner']['optimizer']['kind'] | undefined;
      readonly accumulate?: number | undefined;
      /** The model is to be a text encoder, such as BERT. */
      readonly isEncoder?: boolean;
    }
  | { readonly kind: 'evaluation' | 'generation' };

const blobBytesMax = blobChunksMax * blobChunkBytes;
/** Parameters that patterns can choose to train: 12 bytes each with SGD, in the 4 GiB of the optimizer's memory. */
const trainedMax = 2 ** 32 / 12;
const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(2)} GB`;

/** `auto` keeps 4 bits where a GGUF file has no more. */
function leastBits({ tensors }: ModelHeader, bits: FrozenBits): Exclude<FrozenBits, 'auto'> {
  if (bits !== 'auto') return bits;
  return [...tensors.values()].some(({ storage }) => /^Q[2-4]/.test(storage)) ? 4 : 8;
}

/**
 * Throws `RunError` `model-too-large` where the frozen weights exceed a blob or the weights exceed the memory,
 * `EngineError` `too-many-parameters` where all are to train and no optimizer holds them, and as `weightShapes`.
 */
export async function checkModelSize(
  name: string,
  header: ModelHeader,
  use: ModelUse,
  memoryBytes?: number,
): Promise<void> {
  const { frozenBytesOf } = await import('@murmuration/autodiff');
  const { checkParameterCount } = await import('@murmuration/training');
  const { machineMemory } = await import('@murmuration/machine');
  checkArchitecture(header.config, use.kind === 'training' && use.isEncoder ? 'encoder' : 'decoder');
  const shapes = weightShapes(header);
  const count = shapes.reduce((sum, shape) => sum + countOf(shape), 0);
  const tooLarge = (cause: string): RunError =>
    new RunError(`${name} is too large (${(count / 1e9).toFixed(2)} billion parameters): ${cause}`, {
      code: 'model-too-large',
      count,
    });
  let neededBytes = use.kind === 'generation' ? count : Float32Array.BYTES_PER_ELEMENT * count;
  if (use.kind === 'training' && use.trains.kind !== 'all') {
    const frozenShare = use.trains.kind === 'lora' ? 1 : Math.max(0, 1 - trainedMax / count);
    const bytesAt = (bits: Exclude<FrozenBits, 'auto'>): number => frozenShare * frozenBytesOf(shapes, bits);
    const bits = leastBits(header, use.frozenBits);
    const bytes = bytesAt(bits);
    const fitting = ([16, 8, 4] as const).find((each) => bytesAt(each) <= blobBytesMax);
    if (bytes > blobBytesMax)
      throw tooLarge(
        `its frozen weights take ${gigabytes(bytes)} at ${bits} bits, and a run allows at most ${gigabytes(blobBytesMax)}. ` +
          (fitting
            ? `Pass --frozen-bits ${fitting}, or choose a smaller model.`
            : 'Choose a model of at most 1.9 billion parameters, or 3.4 billion with --frozen-bits 4.'),
      );
    neededBytes = bytes + Float32Array.BYTES_PER_ELEMENT * Math.max(...shapes.map(countOf));
  }
  if (use.kind === 'training' && use.trains.kind === 'all')
    checkParameterCount(count, {
      optimizer: { kind: use.optimizer ?? 'sgd' },
      accumulate: use.accumulate ?? 1,
    });
  const available = memoryBytes ?? machineMemory().bytes;
  if (neededBytes > available)
    throw tooLarge(
      `loading it takes at least ${gigabytes(neededBytes)} of memory, and this machine has ${gigabytes(available)}. ` +
        'Choose a smaller model, or a machine with more memory.',
    );
}
