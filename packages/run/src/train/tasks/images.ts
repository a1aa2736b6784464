import { createRandom, weightsSeedOf } from '@murmuration/base';
import { cnn, prepareTraining } from '@murmuration/graph';
import { freshNonce } from '@murmuration/peer';
import { imagePresets } from '@murmuration/recipe/presets';
import type { Request } from '../../create/request.ts';
import { classesOfImages, imagesIn } from '../recipes/image-classes.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import type { PreparedTask, Task } from './task.ts';

function matches(request: Request): boolean {
  const [path] = request.data ?? [];
  return (request.classes ?? (path && imagesIn(path, request))) !== undefined;
}

async function prepare(request: Request): Promise<PreparedTask> {
  const { classes } = await classesOfImages(
    request,
    'Pass a folder of images, name the label column of a table with --label, or name an ONNX model for arrays.',
  );
  const random = createRandom(weightsSeedOf(request, freshNonce()));
  const { model: graph, parameters } = prepareTraining(cnn(classes.length, random), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'all' },
  });
  return {
    model: { graph, parameters, isRandom: true, data: { kind: 'arrays', classes } },
    recipe: supervisedRecipe(imagePresets, request),
    facts: { model: 'CNN on 32 × 32 pixels' },
  };
}

/** The built-in CNN, trained from scratch on a folder of images. */
export const images: Task = { matches, prepare };
