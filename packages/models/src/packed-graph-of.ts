import type { Model } from '@murmuration/graph';
import type { CheckpointAdapter } from './checkpoint.ts';
import { CheckpointError } from './errors.ts';
import { decoderIn } from './graph-of.ts';
import { buildDecoder } from './graphs/build-decoder.ts';
import { checkpointIn, rememberedIn } from './remembered.ts';

/** A LoRA adapter in a training model; `a` and `b` name its inputs. */
export interface AdapterNames extends Pick<CheckpointAdapter, 'weight' | 'scale'> {
  readonly a: string;
  readonly b: string;
}

interface PackedUse {
  readonly context: number;
  readonly adapters: readonly AdapterNames[];
  readonly isSingle?: boolean;
  /** As `prefixedText` has it. There is no such graph unless all layers attend. */
  readonly hasPrefix?: boolean;
}

/**
 * The decoder of a training model that was made of `graphOf`, for packed sequences (`graphs/packed-texts.ts` lists the
 * inputs), with output `logits` [1, predictions, vocabulary]. Weights are the same inputs and initializers as in the given
 * model; adapters are the inputs that `adapterInputs` names. Returns nothing for any other model, and for one
 * with linear attention unless `isSingle` promises one sequence at a time.
 */
export function decoderGraphOf(
  model: Model,
  { context, adapters, isSingle, hasPrefix }: PackedUse,
): Model | undefined {
  if (!rememberedIn(model)) return undefined;
  const { inputs, initializers } = model.graph;
  const weights = new Map(
    [...inputs, ...initializers].map(({ name, shape = [] }) => [
      name,
      { shape: shape.map(Number), read: () => new Float32Array() },
    ]),
  );
  const beside = adapters.flatMap(({ weight, scale, ...names }) => {
    const [a, b] = [weights.get(names.a), weights.get(names.b)];
    return a && b ? [{ weight, scale, a, b }] : [];
  });
  const checkpoint = checkpointIn(model, { weights, adapters: beside });
  if (!checkpoint) return undefined;
  try {
    const source = { ...checkpoint, tokenizer: undefined };
    const decoder = decoderIn(source);
    if (!isSingle && decoder.layers.some(({ linear }) => linear)) return undefined;
    if (hasPrefix && decoder.layers.some(({ linear, taps }) => linear || taps)) return undefined;
    const { graph, ...rest } = buildDecoder(source, decoder, { texts: { packed: context, hasPrefix } });
    const used = new Set(graph.initializers.map(({ name }) => name));
    const isWeight = ({ name }: { readonly name: string }): boolean =>
      used.has(name) && checkpoint.tensors.has(name);
    return {
      ...rest,
      graph: {
        ...graph,
        inputs: [...graph.inputs, ...inputs.filter(isWeight)],
        initializers: [
          ...graph.initializers.filter((each) => !isWeight(each)),
          ...initializers.filter(isWeight),
        ],
      },
    };
  } catch (error) {
    if (error instanceof CheckpointError) return undefined;
    throw error;
  }
}
