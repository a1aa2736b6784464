/** Small models that `murmur train` builds when the user has none, as forward graphs with random weights. */
import type { Random } from '@murmuration/base';
import { createGraphBuilder, type GraphBuilder } from './graph-builder.ts';
import { float32Tensor, int, ints, type Model } from './model.ts';

/** He et al. (2015) before a ReLU. The last layer is small, so that the first predictions are nearly uniform. */
const gains = { hidden: 2, last: 0.1 } as const;

/** Adds `NAME.weight` with PyTorch's layout and uniform values of variance `gain` ÷ inputs, and a zero `NAME.bias`. */
function addWeights(
  graph: GraphBuilder,
  name: string,
  shape: readonly number[],
  random: Random,
  gain: number = gains.hidden,
): readonly string[] {
  const [outputs = 0, ...rest] = shape;
  const inputs = rest.reduce((product, size) => product * size, 1);
  const limit = Math.sqrt((3 * gain) / inputs);
  const values = Float32Array.from({ length: outputs * inputs }, () => limit * (2 * random.unit() - 1));
  return [
    graph.initializer(float32Tensor(`${name}.weight`, values, shape)),
    graph.initializer(float32Tensor(`${name}.bias`, new Float32Array(outputs))),
  ];
}

/**
 * Adds a multilayer perceptron with ReLU. `input` is float32 [batch, widths[0]], and the result, named `output`, is
 * [batch, last width].
 */
export function addMlp(
  graph: GraphBuilder,
  {
    input,
    widths,
    output,
  }: { readonly input: string; readonly widths: readonly number[]; readonly output: string },
  random: Random,
): string {
  return widths.slice(1).reduce((x, width, index) => {
    const isLast = index === widths.length - 2;
    const shape = [width, widths[index] as number];
    const weights = addWeights(
      graph,
      `linear${index + 1}`,
      shape,
      random,
      isLast ? gains.last : gains.hidden,
    );
    const sum = graph.node('Gemm', [x, ...weights], { transB: int(1) }, isLast ? output : undefined);
    return isLast ? sum : graph.node('Relu', [sum]);
  }, input);
}

/** The input is RGB of this many pixels a side. Each convolution is followed by pooling, which halves the side. */
const cnnSizes = { side: 32, channels: [3, 16, 32, 32], hidden: 64 } as const;

/** A convolutional classifier: `image`, float32 [batch, 3, 32, 32] from 0 to 1, to `logits` [batch, classes]. */
export function cnn(classes: number, random: Random): Model {
  const { side, channels, hidden } = cnnSizes;
  const graph = createGraphBuilder('cnn');
  const image = graph.input('image', 'float32', ['batch', channels[0], side, side]);
  const maps = channels.slice(1).reduce(
    (x, count, index) => {
      const weights = addWeights(graph, `conv${index + 1}`, [count, channels[index] as number, 3, 3], random);
      const sum = graph.node('Conv', [x, ...weights], { pads: ints([1, 1, 1, 1]) });
      const pooled = graph.node('MaxPool', [sum], { kernel_shape: ints([2, 2]), strides: ints([2, 2]) });
      return graph.node('Relu', [pooled]);
    },
    graph.node('Sub', [image, graph.float32(0.5)]),
  );
  const features = (channels.at(-1) as number) * (side / 2 ** (channels.length - 1)) ** 2;
  addMlp(
    graph,
    { input: graph.node('Flatten', [maps]), widths: [features, hidden, classes], output: 'logits' },
    random,
  );
  graph.output('logits', 'float32', ['batch', classes]);
  return graph.model();
}
