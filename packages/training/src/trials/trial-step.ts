/** LoRA steps of a small random Llama on a device, as in a run: for a report, where there may be no run. */

import { createLayout, exampleRun } from '@murmuration/base';
import { sizeInputs } from '@murmuration/datasets';
import { frozenOf, parametersOf, prepareTraining, type StoredWidth, storeWeights } from '@murmuration/graph';
import { type Checkpoint, graphOf, randomTrunk } from '@murmuration/models';
import { machineCores } from '@murmuration/system';
import { trialModel } from '../defaults.ts';
import { timeSteps } from '../device/check-device.ts';
import { openFrozenWeights } from '../graph/frozen-weights.ts';
import { packedModelOf } from '../graph/packed-model.ts';
import type { RunModel } from '../graph/run-model.ts';
import { createOptimizer } from '../optimizers/optimizer.ts';
import type { DeviceChoice, StepResult } from '../runtime/devices.ts';
import { createProfile } from '../runtime/profile.ts';
import { createLearner } from '../steps/create-learner.ts';

/** Its weights are large, so that attention is far from uniform. */
export const randomLlama = (): Checkpoint =>
  randomTrunk({ ...trialModel, layers: 1, heads: 4, neurons: trialModel.width }, 'trial', 1 / 8);

/** `folder` is empty, and gets profiles. Throws as `createLearner`, and so if the gradient is not the CPU's. */
export async function tryStep(
  device: Pick<DeviceChoice, 'name' | 'adapter'>,
  folder: string,
  frozenBits: StoredWidth = 8,
): Promise<StepResult> {
  const { context } = trialModel;
  const { model, frozen } = prepareTraining(graphOf(randomLlama()), {
    loss: { kind: 'cross-entropy', ignoreIndex: -100 },
    trains: { kind: 'lora', rank: 8 },
    frozenBits,
    text: {},
  });
  const declarations = parametersOf(model);
  const runModel: RunModel = {
    model,
    declarations,
    layout: createLayout(declarations),
    frozen: createLayout(frozenOf(model)),
    averages: [],
    kept: [],
    moments: [],
    inputs: model.graph.inputs.filter(({ name }) => name === 'tokens' || name === 'targets'),
  };
  const [inner, threads] = [{ ...exampleRun.inner, accumulate: 1 }, Math.ceil(machineCores())];
  const init = {
    runModel,
    inner,
    threads,
    packed: packedModelOf(runModel, context),
    frozen: openFrozenWeights(model, storeWeights(frozenOf(model), frozen)),
    optimizer: createOptimizer({ ...runModel, inner, threads }),
    sizes: sizeInputs(runModel.inputs, 1, { tokens: [context], targets: [context] }),
    noiseSeed: 'trial',
    checkpointActivations: false,
    profile: createProfile(folder),
  };
  async function stepMsOn(place: typeof device): Promise<number> {
    const { learner } = await createLearner({ ...init, device: { ...place, wish: place.name, reason: '' } });
    return timeSteps(learner, init);
  }
  const [stepMs, cpuStepMs] = [await stepMsOn(device), await stepMsOn({ name: 'cpu' })];
  return { kind: 'ran', stepMs, cpuStepMs, operatorsOnCpu: init.profile.operators().onCpu };
}
