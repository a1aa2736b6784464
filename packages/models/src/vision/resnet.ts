/** ResNet as nodes. Batch normalization always uses its running statistics, which never train. */
import { ints } from '@murmuration/graph';
import { activationOf } from '../graphs/activations.ts';
import type { ImageFamily, ImageGraph } from './family.ts';

/** A value [batch, channels, height, width]. */
interface Maps {
  readonly value: string;
  readonly channels: number;
}

type Convolution = readonly [channels: number, size: number, stride: number];

const windowOf = (size: number, stride: number) => ({
  kernel_shape: ints([size, size]),
  strides: ints([stride, stride]),
  pads: ints(Array(4).fill(size >> 1)),
});

function convolved(
  { graph, weights }: ImageGraph,
  x: Maps,
  name: string,
  [channels, size, stride]: Convolution,
): Maps {
  const kernel = weights.take(`${name}.convolution.weight`, [channels, x.channels, size, size]);
  const norm = ['weight', 'bias', 'running_mean', 'running_var'].map((each) =>
    weights.take(`${name}.normalization.${each}`, [channels]),
  );
  const product = graph.node('Conv', [x.value, kernel], windowOf(size, stride));
  return { value: graph.node('BatchNormalization', [product, ...norm]), channels };
}

const activated = (building: ImageGraph, x: Maps): Maps => ({
  ...x,
  value: activationOf(building.settings.optionalText('hidden_act') ?? 'relu')(building, x.value, ''),
});

function block(building: ImageGraph, x: Maps, name: string, channels: number, stride: number): Maps {
  const { graph, settings } = building;
  const [early, late] = settings.optionalFlag('downsample_in_bottleneck') ? [stride, 1] : [1, stride];
  const convolutions: readonly Convolution[] =
    settings.optionalText('layer_type') === 'basic'
      ? [
          [channels, 3, stride],
          [channels, 3, 1],
        ]
      : [
          [channels >> 2, 1, early],
          [channels >> 2, 3, late],
          [channels, 1, 1],
        ];
  let y = x;
  for (const [index, convolution] of convolutions.entries())
    y = convolved(building, index === 0 ? y : activated(building, y), `${name}.layer.${index}`, convolution);
  const keepsShape = x.channels === channels && stride === 1;
  const shortcut = keepsShape ? x : convolved(building, x, `${name}.shortcut`, [channels, 1, stride]);
  return activated(building, { value: graph.node('Add', [y.value, shortcut.value]), channels });
}

const stages = 'resnet.encoder.stages.';

export const resnet: ImageFamily = {
  classifierClass: 'ResNetForImageClassification',
  processorClass: 'ConvNextImageProcessor',
  root: 'resnet.',
  output: 'classifier.1',
  defaults: { embedding_size: 64, hidden_sizes: [256, 512, 1_024, 2_048], depths: [3, 4, 6, 3] },
  lastStage: (settings) => `${stages}${(settings.optionalNumbers('depths')?.length ?? 0) - 1}.`,
  featureCount: (settings) => settings.optionalNumbers('hidden_sizes')?.at(-1) ?? 0,
  features(building, pixels) {
    const { graph, settings } = building;
    const stem = [settings.count('embedding_size'), 7, 2] as const;
    const input = { value: pixels, channels: 3 };
    let x = activated(building, convolved(building, input, 'resnet.embedder.embedder', stem));
    x = { ...x, value: graph.node('MaxPool', [x.value], windowOf(3, 2)) };
    const depths = settings.optionalNumbers('depths') ?? [];
    for (const [stage, channels] of (settings.optionalNumbers('hidden_sizes') ?? []).entries()) {
      const stride = stage > 0 || settings.optionalFlag('downsample_in_first_stage') ? 2 : 1;
      for (let layer = 0; layer < (depths[stage] ?? 0); layer++)
        x = block(building, x, `${stages}${stage}.layers.${layer}`, channels, layer === 0 ? stride : 1);
    }
    return graph.node('Flatten', [graph.node('GlobalAveragePool', [x.value])]);
  },
};
