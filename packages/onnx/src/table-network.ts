/** The model that `murmur train` builds for a table of numbers and categories. */
import type { Random, SettingsOf } from '@murmuration/base';
import { createGraphBuilder } from './graph-builder.ts';
import type { Model } from './model.ts';
import { addMlp } from './small-networks.ts';

/** The widths of the hidden layers. */
export const tableHiddenWidths: readonly number[] = [64, 64];

/**
 * An MLP from `features`, float32 [batch, width], to `logits` [batch, classes], or to the scaled `value` [batch, 1] of a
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
  addMlp(graph, { input, widths: [width, ...tableHiddenWidths, size], output }, random);
  graph.output(output, 'float32', ['batch', size]);
  return graph.model();
}
