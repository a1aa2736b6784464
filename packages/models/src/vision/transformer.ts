/** ViT and DINOv2 as nodes, without dropout. Activations are [batch·tokens, width], as in a text encoder's graph. */
import { int, ints } from '@murmuration/graph';
import { activationOf } from '../graphs/activations.ts';
import { constantNode, layerNorm, linear } from '../graphs/nodes.ts';
import { sizeOf } from '../graphs/span.ts';
import type { ImageFamily, ImageGraph } from './family.ts';

interface Names {
  readonly root: string;
  /** Relative to a layer. The pairs are for attention and for the MLP. */
  readonly norms: readonly [string, string];
  readonly scales?: readonly [string, string];
  readonly up: string;
  readonly down: string;
}

function norm(building: ImageGraph, x: string, name: string): string {
  const { count, number } = building.settings;
  return layerNorm(building, x, name, { width: count('hidden_size'), epsilon: number('layer_norm_eps') });
}

/** For each of `to` places, four [source, weight]: PyTorch's bicubic interpolation without `align_corners`. */
function bicubicTaps(from: number, to: number): readonly (readonly (readonly [number, number])[])[] {
  const a = -0.75;
  const cubic = (x: number): number =>
    x <= 1 ? ((a + 2) * x - (a + 3)) * x * x + 1 : (((x - 5) * x + 8) * x - 4) * a;
  return Array.from({ length: to }, (_, place) => {
    const center = ((place + 0.5) * from) / to - 0.5;
    return [-1, 0, 1, 2]
      .map((tap) => Math.floor(center) + tap)
      .map((at) => [Math.min(from - 1, Math.max(0, at)), cubic(Math.abs(at - center))] as const);
  });
}

/**
 * The position embeddings for a grid of patches, [1, tokens, width]. Interpolation is a product with the whole table, which
 * constant folding leaves alone, so the table stays a weight.
 */
function positions(
  { graph, weights, settings }: ImageGraph,
  name: string,
  rows: number,
  columns: number,
): string {
  const side = Math.floor(settings.count('image_size') / settings.count('patch_size'));
  const [from, to] = [1 + side * side, 1 + rows * columns];
  const table = weights.take(name, [1, from, settings.count('hidden_size')]);
  if (rows === side && columns === side) return table;
  const shares = new Float32Array(to * from).fill(1, 0, 1);
  for (const [row, down] of bicubicTaps(side, rows).entries())
    for (const [column, across] of bicubicTaps(side, columns).entries())
      for (const [y, first] of down)
        for (const [x, second] of across) {
          const at = (1 + row * columns + column) * from + 1 + y * side + x;
          shares[at] = (shares[at] as number) + first * second;
        }
  return graph.node('MatMul', [constantNode(graph, shares, [1, to, from]), table]);
}

function embedded(building: ImageGraph, pixels: string, prefix: string): { x: string; tokens: number } {
  const { graph, weights, settings } = building;
  const [width, patch] = [settings.count('hidden_size'), settings.count('patch_size')];
  const [rows, columns] = [Math.floor(building.height / patch), Math.floor(building.width / patch)];
  const kernel = weights.take(`${prefix}patch_embeddings.projection.weight`, [width, 3, patch, patch]);
  const bias = weights.take(`${prefix}patch_embeddings.projection.bias`, [width]);
  const size = ints([patch, patch]);
  const grid = graph.node('Conv', [pixels, kernel, bias], { kernel_shape: size, strides: size });
  const flat = graph.node('Reshape', [grid, graph.int64s([-1, width, rows * columns])]);
  const patches = graph.node('Transpose', [flat], { perm: ints([0, 2, 1]) });
  const sizes = [sizeOf(graph, pixels, 0, 'batch'), graph.int64s([1, width])];
  const token = weights.take(`${prefix}cls_token`, [1, 1, width]);
  const first = graph.node('Expand', [token, graph.node('Concat', sizes, { axis: int(0) })]);
  const all = graph.node('Concat', [first, patches], { axis: int(1) });
  const placed = graph.node('Add', [all, positions(building, `${prefix}position_embeddings`, rows, columns)]);
  return { x: graph.node('Reshape', [placed, graph.int64s([-1, width])]), tokens: 1 + rows * columns };
}

function attention(building: ImageGraph, x: string, prefix: string, tokens: number): string {
  const { graph, settings, constant } = building;
  const [width, heads] = [settings.count('hidden_size'), settings.count('num_attention_heads')];
  const projected = (name: string): string => linear(building, x, `${prefix}attention.${name}`, width, width);
  const byHead = (rows: string, perm: readonly number[]): string => {
    const split = graph.node('Reshape', [rows, graph.int64s([-1, tokens, heads, width / heads])]);
    return graph.node('Transpose', [split], { perm: ints(perm) });
  };
  const factors = [byHead(projected('query'), [0, 2, 1, 3]), byHead(projected('key'), [0, 2, 3, 1])];
  const scores = graph.node('Mul', [graph.node('MatMul', factors), constant((width / heads) ** -0.5)]);
  const shares = graph.node('Softmax', [scores], { axis: int(-1) });
  const mixed = graph.node('MatMul', [shares, byHead(projected('value'), [0, 2, 1, 3])]);
  const together = graph.node('Transpose', [mixed], { perm: ints([0, 2, 1, 3]) });
  const flat = graph.node('Reshape', [together, graph.int64s([-1, width])]);
  return linear(building, flat, `${prefix}output.dense`, width, width);
}

/** The last hidden state: the class token [batch, 1, width] and the patches [batch, patches, width]. */
function encoded(building: ImageGraph, pixels: string, names: Names): { first: string; patches(): string } {
  const { graph, weights, settings } = building;
  const width = settings.count('hidden_size');
  const activation = activationOf(settings.optionalText('hidden_act') ?? 'gelu');
  let { x, tokens } = embedded(building, pixels, `${names.root}embeddings.`);
  for (let index = 0; index < settings.count('num_hidden_layers'); index++) {
    const prefix = `${names.root}encoder.layer.${index}.`;
    const [inner = 0] = weights.shapeOf(`${prefix}${names.up}.weight`);
    const attend = (rows: string): string => attention(building, rows, `${prefix}attention.`, tokens);
    const mlp = (rows: string): string => {
      const up = linear(building, rows, prefix + names.up, width, inner);
      return linear(building, activation(building, up, prefix), prefix + names.down, inner, width);
    };
    for (const [at, block] of [attend, mlp].entries()) {
      const change = block(norm(building, x, prefix + names.norms[at]));
      const scale = names.scales && weights.take(prefix + names.scales[at], [width]);
      x = graph.node('Add', [x, scale ? graph.node('Mul', [change, scale]) : change]);
    }
  }
  const last = norm(building, x, `${names.root}layernorm`);
  const images = graph.node('Reshape', [last, graph.int64s([-1, tokens, width])]);
  const slice = (from: number, to: number): string =>
    graph.node('Slice', [images, graph.int64s([from]), graph.int64s([to]), graph.int64s([1])]);
  return { first: slice(0, 1), patches: () => slice(1, tokens) };
}

export const vit: ImageFamily = {
  classifierClass: 'ViTForImageClassification',
  processorClass: 'ViTImageProcessor',
  root: 'vit.',
  output: 'classifier',
  defaults: { layer_norm_eps: 1e-12, image_size: 224, patch_size: 16 },
  featureCount: (settings) => settings.count('hidden_size'),
  features(building, pixels) {
    const { first } = encoded(building, pixels, {
      root: 'vit.',
      norms: ['layernorm_before', 'layernorm_after'],
      up: 'intermediate.dense',
      down: 'output.dense',
    });
    return building.graph.node('Flatten', [first]);
  },
};

export const dinov2: ImageFamily = {
  classifierClass: 'Dinov2ForImageClassification',
  processorClass: 'BitImageProcessor',
  root: 'dinov2.',
  output: 'classifier',
  defaults: { layer_norm_eps: 1e-6, image_size: 224, patch_size: 14 },
  refusedFlags: ['use_swiglu_ffn'],
  // `layerscale_value` only initializes, and `transformers` refuses its 1.0 as JSON.stringify writes it.
  overrides: { use_mask_token: false, layerscale_value: undefined },
  featureCount: (settings) => 2 * settings.count('hidden_size'),
  features(building, pixels) {
    const { graph } = building;
    const { first, patches } = encoded(building, pixels, {
      root: 'dinov2.',
      norms: ['norm1', 'norm2'],
      scales: ['layer_scale1.lambda1', 'layer_scale2.lambda1'],
      up: 'mlp.fc1',
      down: 'mlp.fc2',
    });
    const mean = graph.node('ReduceMean', [patches(), graph.int64s([1])]);
    return graph.node('Flatten', [graph.node('Concat', [first, mean], { axis: int(2) })]);
  },
};
