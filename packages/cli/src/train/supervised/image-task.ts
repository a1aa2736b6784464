import { createRandom } from '@murmuration/base';
import { freshNonce } from '@murmuration/peer';
import { counted } from '../../words/format.ts';
import type { TaskMaker } from './task.ts';

/** A small CNN, trained from scratch. */
export const imageTask: TaskMaker = async (model, { classes, label }) => {
  if (model !== undefined || label !== undefined || !classes) return undefined;
  const { prepareTraining } = await import('@murmuration/autodiff');
  const { cnn } = await import('@murmuration/onnx');
  const { model: graph, parameters } = prepareTraining(cnn(classes.length, createRandom(freshNonce())), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'all' },
  });
  return {
    recipe: 'images',
    name: 'image classifier',
    model: { graph, parameters, data: { kind: 'arrays', classes } },
    rows: [{ name: 'model', parts: ['CNN on 32 × 32 pixels', counted(parameters.length, 'parameter')] }],
  };
};
