/** The convolutional network of ByzFL's table: 431,080 parameters, with PyTorch's distributions. */
import {
  createGraphBuilder,
  int,
  ints,
  type Model,
  type ParameterDeclaration,
  parametersKey,
} from '@murmuration/graph';

export const pictureSize = 28;
export const classes = 10;

/** Inputs `images` float32 [batch, 1, 28, 28] and `labels` int64 [batch], outputs `loss` and `logits`. */
export function byzflNetwork(): Model {
  const builder = createGraphBuilder('byzfl');
  const declarations: ParameterDeclaration[] = [];
  const images = builder.input('images', 'float32', ['batch', 1, pictureSize, pictureSize]);
  const labels = builder.input('labels', 'int64', ['batch']);

  /** Weight and bias of a layer, where `shape` begins with the outputs. */
  function layer(name: string, shape: readonly [number, ...number[]]): [string, string] {
    const inputs = shape.slice(1).reduce((product, size) => product * size, 1);
    const initial = { kind: 'uniform', limit: 1 / Math.sqrt(inputs) } as const;
    declarations.push({ name: `${name}.weight`, shape, initial, decays: true });
    declarations.push({ name: `${name}.bias`, shape: [shape[0]], initial, decays: true });
    return [
      builder.input(`${name}.weight`, 'float32', shape),
      builder.input(`${name}.bias`, 'float32', [shape[0]]),
    ];
  }

  function convolve(name: string, x: string, from: number, to: number): string {
    const convolved = builder.node('Conv', [x, ...layer(name, [to, from, 5, 5])], {
      kernel_shape: ints([5, 5]),
    });
    return builder.node('MaxPool', [builder.node('Relu', [convolved])], {
      kernel_shape: ints([2, 2]),
      strides: ints([2, 2]),
    });
  }

  const features = builder.node('Flatten', [convolve('conv2', convolve('conv1', images, 1, 20), 20, 50)]);
  const hidden = builder.node('Gemm', [features, ...layer('dense1', [500, 800])], { transB: int(1) });
  const last = [builder.node('Relu', [hidden]), ...layer('dense2', [classes, 500])];
  const logits = builder.node('Gemm', last, { transB: int(1) }, 'logits');
  builder.node('SoftmaxCrossEntropyLoss', [logits, labels], {}, 'loss');
  builder.output('loss', 'float32', []);
  builder.output('logits', 'float32', ['batch', classes]);
  return builder.model({ [parametersKey]: JSON.stringify(declarations) });
}
