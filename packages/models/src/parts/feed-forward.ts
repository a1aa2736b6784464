/** What changes in a checkpoint when its feed-forward layers get more neurons. */
import type { CheckpointTensor, ModelHeader } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import { decoderIn } from '../graph-of.ts';
import type { Decoder } from '../graphs/decoder.ts';
import { type Config, isConfig } from '../graphs/settings.ts';

/** A weight with a row, a column or a value for each neuron. */
export interface FeedForwardWeight {
  readonly name: string;
  readonly tensor: CheckpointTensor;
  readonly role: 'input' | 'bias' | 'output';
  /** The dimension that counts neurons. */
  readonly axis: number;
  /** 2 where it has all gates, and then all other inputs. */
  readonly halves: 1 | 2;
}

export function feedForwardWeights(header: ModelHeader): readonly FeedForwardWeight[] {
  const { tensors } = header;
  const { architecture, layers } = decoderIn(header);
  const { roots, embedding, perceptron, inputsFirst, layers: layersName } = architecture.weights;
  const { gate, up, down, joinedGate } = perceptron;
  const root = roots.find((each) => tensors.has(`${each}${embedding}.weight`)) ?? '';
  const halves = joinedGate ? 2 : 1;
  const ofLayer: readonly Omit<FeedForwardWeight, 'tensor'>[] = [
    ...(gate === undefined ? [up] : [gate, up]).flatMap(
      (input) =>
        [
          { name: `${input}.weight`, role: 'input', axis: inputsFirst ? 1 : 0, halves },
          { name: `${input}.bias`, role: 'bias', axis: 0, halves },
        ] as const,
    ),
    { name: `${down}.weight`, role: 'output', axis: inputsFirst ? 0 : 1, halves: 1 },
  ];
  return layers.flatMap((_, layer) =>
    ofLayer.flatMap((weight) => {
      const name = `${root}${layersName}.${layer}.${weight.name}`;
      const tensor = tensors.get(name);
      return tensor ? [{ ...weight, name, tensor }] : [];
    }),
  );
}

const widthsOf = ({ layers, innerWidth }: Decoder): readonly number[] =>
  layers.map(({ sizes }) => sizes?.innerWidth ?? innerWidth);

/** The config of the same model with more neurons in each layer. Throws `CheckpointError` `unfit` if there is none. */
export function widerConfig({ config }: Pick<ModelHeader, 'config'>, neurons: number): Config {
  const decoder = decoderIn({ config });
  const width = decoder.innerWidth + neurons;
  const widen = (own: Config): Config => ({
    ...own,
    [decoder.architecture.settings.names?.intermediate_size ?? 'intermediate_size']: width,
    // LFM2 otherwise computes the width from these.
    ...('block_ff_dim' in own && { block_ff_dim: width }),
    ...('block_auto_adjust_ff_dim' in own && { block_auto_adjust_ff_dim: false }),
  });
  const { text_config: text } = config;
  const wider = isConfig(text) ? { ...config, text_config: widen(text) } : widen(config);
  const before = widthsOf(decoder);
  if (widthsOf(decoderIn({ config: wider })).every((each, layer) => each - neurons === before[layer]))
    return wider;
  throw new CheckpointError(
    'Cannot add parts to this model: its feed-forward layers differ in width, so a trunk with a part could not be ' +
      'exported. Choose another model.',
    { code: 'unfit' },
  );
}
