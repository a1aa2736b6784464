import type { Inputs } from './inputs.ts';
import type { RunData } from './samples.ts';

const fits = (samples: Inputs, inputs: Inputs): boolean =>
  Object.entries(inputs).every(([name, { shape }]) =>
    shape.every((size, axis) => samples[name]?.shape[axis] === size),
  );

/**
 * Held-out samples for inputs of a fixed size, batch after batch, and from the beginning again after the last one. It
 * ends where not even one batch is full.
 */
export async function* heldOutInputs(data: RunData, inputs: Inputs): AsyncGenerator<Inputs, void, void> {
  if (data.report?.training?.hasValidation === false) return;
  const batch = Object.values(inputs)[0]?.shape[0] ?? 1;
  for (let given = 1; given > 0;) {
    given = 0;
    const batches = await data.batches({
      data: undefined,
      part: 'held-out',
      batch,
      bytesMax: undefined,
      isPadded: true,
    });
    for await (const { inputs: samples } of batches) {
      if (!fits(samples, inputs)) continue;
      given++;
      yield samples;
    }
  }
}
