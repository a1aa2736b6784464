/** Refuses a model that is too large, from its header. Every figure is a lower bound: what could work is never refused. */

import { type Role, type RunSizes, roleNeeds } from '@murmuration/base';
import { countOf, type FrozenBits, frozenBytesOf, type Trainable } from '@murmuration/graph';
import { checkArchitecture, type ModelHeader, weightShapes } from '@murmuration/models';
import type { Alternative } from '@murmuration/peer';
import { machineMemory } from '@murmuration/system';
import { RunError } from '../errors.ts';

/** What a model is needed for. */
export type ModelUse =
  | {
      readonly kind: 'training';
      readonly trains: Trainable;
      readonly frozenBits: FrozenBits;
      /** The model is to be a text encoder, such as BERT. */
      readonly isEncoder?: boolean;
      /** The model is to be an image model, such as ViT. */
      readonly isImageModel?: boolean;
      /** The model is to be a speech model, such as Whisper. */
      readonly isSpeechModel?: boolean;
      /** The data directory into which the weights are streamed. Without it they must fit into memory. */
      readonly directory?: string | undefined;
      /** Of the peer that starts in that directory. Without it the run is only founded here. */
      readonly role?: Role | undefined;
    }
  | { readonly kind: 'evaluation' | 'generation' };

type Shapes = readonly (readonly number[])[];
type Bits = Exclude<FrozenBits, 'auto'>;

/** That of `--train lora`. */
const usualRank = 8;

/** `auto` keeps 4 bits where a GGUF file has no more. */
function leastBits({ tensors }: ModelHeader, bits: FrozenBits): Bits {
  if (bits !== 'auto') return bits;
  return [...tensors.values()].some(({ storage }) => /^Q[2-4]/.test(storage)) ? 4 : 8;
}

/** Adapters count on the shorter side of each matrix, and what patterns choose counts as frozen. */
function sizesOf(shapes: Shapes, trains: Trainable, bits: Bits): RunSizes {
  const count = shapes.reduce((sum, shape) => sum + countOf(shape), 0);
  if (trains.kind === 'all')
    return { parameters: count, hasInitialBlob: true, frozenValues: 0, frozenBytes: 0, deltaBytes: 0 };
  const rank = trains.kind === 'lora' && !trains.targets ? trains.rank : 0;
  const matrices = shapes.filter((shape) => shape.length === 2);
  return {
    parameters: matrices.reduce((sum, shape) => sum + 2 * rank * Math.min(...shape), 0),
    hasInitialBlob: false,
    frozenValues: count,
    frozenBytes: frozenBytesOf(shapes, bits),
    deltaBytes: 0,
  };
}

/** Lighter ways to train the model, the most exact one first. */
function alternativesOf(shapes: Shapes, trains: Trainable, bits: Bits): readonly Alternative[] {
  const lora = { kind: 'lora', rank: usualRank } as const;
  const choices: readonly (readonly [string, Trainable, Bits])[] =
    trains.kind === 'all'
      ? [
          ['--train lora', lora, 8],
          ['--train lora --frozen-bits 4', lora, 4],
        ]
      : ([8, 4] as const)
          .filter((each) => each < bits)
          .map((each) => [`--frozen-bits ${each}`, trains, each]);
  return choices.map(([flags, ...choice]) => ({ flags, sizes: sizesOf(shapes, ...choice) }));
}

/** Creates the `model-too-large` error for a model with `count` parameters. */
export const tooLargeError = (name: string, count: number, cause: string): RunError =>
  new RunError(
    `${name} is too large for this machine (${(count / 1e9).toFixed(2)} billion parameters): ${cause}`,
    {
      code: 'model-too-large',
      count,
    },
  );

/**
 * Checks that this machine has enough memory and disk space for a use of the model. Throws `RunError`
 * `model-too-large`, and the errors of `weightShapes`.
 */
export async function checkModelSize(
  name: string,
  header: ModelHeader,
  use: ModelUse,
  memoryBytes?: number,
): Promise<void> {
  checkArchitecture(header.config, use.kind === 'training' ? use : {});
  const shapes = weightShapes(header);
  const count = shapes.reduce((sum, shape) => sum + countOf(shape), 0);
  const { gigabytes, machineRoom, misfitInWords } = await import('@murmuration/peer');
  let loadedBytes = use.kind === 'generation' ? count : Float32Array.BYTES_PER_ELEMENT * count;
  if (use.kind === 'training') {
    const { trains, directory, role } = use;
    const bits = leastBits(header, use.frozenBits);
    const sizes = sizesOf(shapes, trains, bits);
    loadedBytes = roleNeeds(sizes, 'observer').downloadBytes;
    if (directory !== undefined) {
      const room = { ...machineRoom(directory), ...(memoryBytes !== undefined && { memoryBytes }) };
      const misfit = misfitInWords(sizes, role, room, alternativesOf(shapes, trains, bits));
      if (misfit) throw tooLargeError(name, count, misfit);
      return;
    }
  }
  const available = memoryBytes ?? machineMemory().bytes;
  if (loadedBytes > available)
    throw tooLargeError(
      name,
      count,
      `loading it takes at least ${gigabytes(loadedBytes)} of memory, and this machine has ${gigabytes(available)}. ` +
        'Choose a smaller model, or a machine with more memory.',
    );
}
