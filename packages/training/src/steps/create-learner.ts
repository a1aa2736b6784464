/** Makes the learner of a run on the chosen device. */

import { EngineError, type RunConfig } from '@murmuration/base';
import { frozenOf, storedLayout } from '@murmuration/graph';
import { isEncoderGraph, isSpeechGraph } from '@murmuration/models';
import type { Recipe } from '@murmuration/recipe';
import { machineMemory } from '@murmuration/system';
import { deviceSpeedMin, deviceWeightsFactor, integerShareMax } from '../defaults.ts';
import { compareLearners, timeSteps } from '../device/check-device.ts';
import { createDeviceDeadlines, type DeviceDeadlines, type OnDeviceCall } from '../device/device-deadline.ts';
import { createDeviceLearner } from '../device/device-learner.ts';
import type { FrozenWeights } from '../graph/frozen-weights.ts';
import { createIntegerWeights } from '../graph/integer-weights.ts';
import type { PackedModel } from '../graph/packed-model.ts';
import { createPackedTraining } from '../graph/packed-program.ts';
import { createTrainingProgram, type ProgramInit, type TrainingProgram } from '../graph/program.ts';
import { createStudyTraining } from '../graph/study-program.ts';
import { needsTokenLosses } from '../graph/token-weights.ts';
import type { TrainingGraphInit } from '../graph/training-graph.ts';
import { createTrimmedTraining, createWindowTraining } from '../graph/trimmed-program.ts';
import type { Optimizer } from '../optimizers/optimizer.ts';
import { deviceFailure } from '../runtime/device-error.ts';
import type { AcceleratorName, DeviceChoice } from '../runtime/devices.ts';
import { keepsStoredWeights } from '../runtime/provider-session.ts';
import { createHostLearner, type Learner } from './learner.ts';

/** A learner, and where it works. */
export interface PlacedLearner {
  readonly learner: Learner;
  readonly device: DeviceChoice;
  /** Runs other work on the learner's GPU, with its deadline and its errors. Absent where that stays on the CPU. */
  readonly onDevice?: DeviceDeadlines['call'];
}

/** What a learner is made of; its optimizer is fresh. */
export interface LearnerInit extends TrainingGraphInit {
  readonly inner: RunConfig['inner'];
  readonly frozen: FrozenWeights;
  /** Used where the run has one. */
  readonly packed?: PackedModel | undefined;
  readonly recipe?: Recipe;
  readonly optimizer: Optimizer;
  readonly threads: number;
  readonly device: DeviceChoice;
  /** Whether an earlier start has found the device faster. */
  readonly isTimed?: boolean;
  readonly onDeviceCall?: OnDeviceCall | undefined;
}

/** Checkpointing is asked for to save memory. */
export const integerBytesOf = ({ checkpointActivations }: TrainingGraphInit): number =>
  checkpointActivations ? 0 : integerShareMax * machineMemory().bytes;

function createProgram(given: LearnerInit & ProgramInit, integerBytesMax: number): Promise<TrainingProgram> {
  const { packed, optimizer, runModel, recipe } = given;
  const init = { ...given, parameters: optimizer.parameters, gradient: optimizer.gradient };
  if (isEncoderGraph(runModel.model)) return createTrimmedTraining(init);
  if (isSpeechGraph(runModel.model)) return createWindowTraining(init);
  if (!packed) return createTrainingProgram(init);
  const all = { ...init, packed, integerBytesMax };
  return recipe && needsTokenLosses(recipe) ? createStudyTraining(all, recipe) : createPackedTraining(all);
}

const createHost = async (init: LearnerInit & ProgramInit, integerBytesMax = 0): Promise<Learner> =>
  createHostLearner(await createProgram(init, integerBytesMax), init.optimizer);

/** Without shared buffers, the KL term's two sessions hold copies of their own: it moves only if all are smaller than float32. */
function weightsOn(
  name: AcceleratorName,
  { runModel, packed, recipe }: LearnerInit,
): { readonly bytes: number; readonly takesKl: boolean } {
  const floatBytes = Float32Array.BYTES_PER_ELEMENT * runModel.frozen.length;
  if (!keepsStoredWeights(name)) return { bytes: floatBytes, takesKl: false };
  const storedBytes = storedLayout(frozenOf(runModel.model)).bytes;
  const copies = name !== 'webgpu' && packed && recipe?.replay.weight ? 3 : 1;
  const takesKl = copies * storedBytes <= floatBytes;
  return { bytes: Math.min(floatBytes, copies * deviceWeightsFactor * storedBytes), takesKl };
}

/** A GPU's memory is small and of unknown size, so a language model with frozen weights recomputes its activations there. */
export const recomputesOnDevice = ({ checkpointActivations, packed, runModel }: LearnerInit): boolean =>
  checkpointActivations || (packed !== undefined && runModel.frozen.length > runModel.layout.length);

/**
 * A laptop's GPU shares the host's memory, so its weights count, beside the CPU's integer copies. For graphs of one size,
 * WebGPU's learner keeps parameters and states on the device.
 */
async function createOnDevice(name: AcceleratorName, init: LearnerInit): Promise<Learner> {
  const { runModel, packed, stepBytesMax = machineMemory().bytes } = init;
  const hasOneSize = !(packed || isEncoderGraph(runModel.model) || isSpeechGraph(runModel.model));
  const isRemote = name === 'webgpu' && hasOneSize;
  const integers = packed && createIntegerWeights({ ...init, packed, integerBytesMax: integerBytesOf(init) });
  const weightBytes = weightsOn(name, init).bytes + (integers?.bytes ?? 0);
  const placed = {
    ...init,
    provider: name,
    checkpointActivations: recomputesOnDevice(init),
    stepBytesMax: stepBytesMax - weightBytes,
  };
  return isRemote ? createDeviceLearner(placed) : createHost(placed);
}

/**
 * Throws `EngineError` `bad-graph`, `too-much-memory`, and `device-failed` for a device that is wrong or, with `auto`,
 * not clearly faster than the CPU. `auto` never makes a step smaller for a device's sake.
 */
export async function createLearner(init: LearnerInit): Promise<PlacedLearner> {
  const { device } = init;
  const { name } = device;
  if (name === 'cpu') return { learner: await createHost(init, integerBytesOf(init)), device };
  const deadlines = createDeviceDeadlines(device.wish === 'auto' ? init.onDeviceCall : undefined);
  const reference = { ...init, freesMemory: true };
  const exact = await createHost(reference);
  const needsTiming = device.wish === 'auto' && !init.isTimed;
  const usual = needsTiming && init.packed ? await createHost(reference, integerBytesOf(init)) : exact;
  const learner = await deadlines
    .call(() => createOnDevice(name, init))
    .catch((error: unknown) => {
      throw device.wish === 'auto' ? deviceFailure(error) : error;
    });
  const watched = deadlines.watch(learner);
  await compareLearners(watched, exact, init);
  const placed = {
    learner: deadlines.afterTrial(learner),
    ...(weightsOn(name, init).takesKl && { onDevice: deadlines.callInTraining }),
  };
  if (!needsTiming) return { ...placed, device };
  const [cpuStepMs, stepMs] = [await timeSteps(usual, init), await timeSteps(watched, init)];
  const speed = cpuStepMs / stepMs;
  const reason = `a training step runs at ${speed.toFixed(2)} times the speed of the CPU`;
  if (speed < deviceSpeedMin) throw new EngineError(reason, { code: 'device-failed' });
  return { ...placed, device: { ...device, reason, stepMs } };
}
