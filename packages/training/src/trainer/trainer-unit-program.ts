/**
 * The sum of clipped per-unit gradients, computed by a trainer. Sampling, noise and the optimizer stay in the engine. A lot
 * is one order where it fits, since each order moves all parameters both ways. A lot whose order fails is dropped: to
 * repeat it would stall for good on a record that ends the trainer.
 */
import { rmSync } from 'node:fs';
import { type Inputs, inputsLike } from '@murmuration/datasets';
import { readArray, type Trainer, TrainerError, writeArrays } from '@murmuration/trainer';
import { clippedSamplesMax, clippingMargin, givenBytesMax } from '../defaults.ts';
import type { RemoteProgramInit, RemoteUnits, UnitProgram } from '../private/unit-program.ts';
import { writeSamples } from './given-samples.ts';
import { aborted, type Turn } from './kept-trainer.ts';
import type { OpenedTrainer } from './open-trainer.ts';
import { StepDropped } from './waiting-training.ts';

/** Samples of an order, for lots of so many places. */
function orderSize({ inputs }: OpenedTrainer, places: number): number {
  const sampleBytes = Object.values(inputs).reduce(
    (sum, { data, shape: [batch = 1] }) => sum + data.byteLength / batch,
    0,
  );
  const most = Math.max(1, Math.min(clippedSamplesMax, Math.floor(givenBytesMax / sampleBytes)));
  return Math.ceil(places / Math.ceil(places / most));
}

/** Padding holds samples of earlier lots. */
function clearPadding(inputs: Inputs, weights: Float32Array): void {
  for (const { data } of Object.values(inputs)) {
    const bytes = new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
    const size = bytes.length / weights.length;
    for (const [place, weight] of weights.entries())
      if (weight === 0) bytes.fill(0, place * size, (place + 1) * size);
  }
}

/**
 * Zeroes what gets no noise. Throws `TrainerError` `nonsense` for a sum that clipped gradients cannot have: that finds a
 * trainer's mistakes, and is no defence against a malicious one.
 */
function checkSum(sum: Float32Array, { trained, unitNorm, weights }: RemoteProgramInit): void {
  let [squares, from] = [0, 0];
  for (const { start, end } of trained) {
    sum.fill(0, from, start);
    for (let i = start; i < end; i++) squares += (sum[i] as number) ** 2;
    from = end;
  }
  sum.fill(0, from);
  const normMax = clippingMargin * unitNorm * weights.reduce((all, weight) => all + weight, 0);
  if (!(Math.sqrt(squares) <= normMax))
    throw new TrainerError(
      'The trainer returned a gradient sum that is not finite or exceeds the clipping bound. ' +
        'It must clip each sample, as PROTOCOL.md describes.',
      { code: 'nonsense' },
    );
}

/** Its `run` throws `StepDropped`, and works only in a training that `opened.waits` is around. */
function createProgram(opened: OpenedTrainer, init: RemoteProgramInit): UnitProgram {
  const { optimizer, unitNorm, weights, maskSeeds } = init;
  const { kept, files, waits, samplesFile } = opened;
  const inputs = inputsLike(opened.inputs, weights.length);
  const parameters = new Float32Array(optimizer.gradient.length);
  const zeros = new Float32Array(parameters.length);
  let dropping = new AbortController();

  async function clip(trainer: Trainer, signal: AbortSignal): Promise<number | undefined> {
    const stop = (): void => trainer.stop();
    signal.addEventListener('abort', stop);
    try {
      clearPadding(inputs, weights);
      writeArrays(files.parameters, [parameters]);
      const loss = await trainer.clip({
        clipNorm: unitNorm,
        samples: writeSamples(samplesFile, [inputs]),
        weights: [...weights],
        seeds: maskSeeds.map((seed, place) => (weights[place] === 0 ? '' : seed)),
      });
      if (signal.aborted) return undefined;
      readArray(files.trained, optimizer.gradient);
      checkSum(optimizer.gradient, init);
      return loss;
    } finally {
      signal.removeEventListener('abort', stop);
      // A killed peer cannot remove them, and the sum has no noise.
      rmSync(samplesFile, { force: true });
      writeArrays(files.trained, [zeros]);
    }
  }

  async function take(turn: Turn, signal: AbortSignal): Promise<number | undefined> {
    try {
      if (signal.aborted) return undefined;
      const loss = await clip(turn.trainer, signal);
      turn.worked();
      return loss;
    } catch (error) {
      turn.stopped(error);
      return undefined;
    } finally {
      turn.end();
    }
  }

  return {
    inputs,
    parameters,
    async run() {
      dropping = new AbortController();
      const { signal } = dropping;
      const turn = await waits.for(kept.turn(signal), { isWork: false });
      const loss =
        turn && (await waits.for(Promise.race([take(turn, signal), aborted(signal)]), { isWork: true }));
      if (loss === undefined || signal.aborted) throw new StepDropped();
      return loss;
    },
    discard: () => dropping.abort(),
  };
}

export const unitsByTrainer = (trainer: OpenedTrainer): RemoteUnits => ({
  batchFor: (places) => orderSize(trainer, places),
  createProgram: (init) => createProgram(trainer, init),
});
