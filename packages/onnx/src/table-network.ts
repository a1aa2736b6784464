/** The model that `murmur train` builds for a table of numbers and categories. */
import type { Random, SettingsOf } from '@murmuration/base';
import { createGraphBuilder } from './graph-builder.ts';
import { float32Tensor, int, type Model } from './model.ts';
import { addMlp } from './small-networks.ts';

/** The widths of the hidden layers. */
export const tableHiddenWidths: readonly number[] = [64];

/**
 * The MLP's output counts this much, so the linear model is learned first. A plain MLP overfits a table of some hundred rows,
 * and under differential privacy its many weights collect more noise than signal.
 */
const mlpShare = 0.1;

/**
 * A linear model plus an MLP (wide and deep: Cheng et al. 2016), from `features`, float32 [batch, width], to `logits` [batch, classes], or to the scaled `value` [batch, 1] of a
 * regression. A number has two features, and a category one for each of its values.
 */
export function tableMlp({ columns, label }: SettingsOf<'table'>, random: Random): Model {
  const graph = createGraphBuilder('table');
  const width = columns.reduce(
    (sum, column) => sum + (column.type === 'category' ? column.categories.length : 2),
    0,
  );
  const [output, size] = 'classes' in label ? ['logits', label.classes.length] : ['value', 1];
  const input = graph.input('features', 'float32', ['batch', width]);
  const weights = graph.initializer(
    float32Tensor('wide.weight', new Float32Array(size * width), [size, width]),
  );
  const bias = graph.initializer(float32Tensor('wide.bias', new Float32Array(size)));
  const wide = graph.node('Gemm', [input, weights, bias], { transB: int(1) });
  const deep = addMlp(graph, { input, widths: [width, ...tableHiddenWidths, size], output: 'deep' }, random);
  graph.node('Add', [wide, graph.node('Mul', [deep, graph.float32(mlpShare)])], {}, output);
  graph.output(output, 'float32', ['batch', size]);
  return graph.model();
}
