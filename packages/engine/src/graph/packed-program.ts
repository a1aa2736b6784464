/** Programs that take padded rows like the others, and compute them as packed passes (passes.ts). */
import { fixDimensions } from '@murmuration/autodiff';
import { Tensor } from 'onnxruntime-node';
import { passTokensMax } from '../defaults.ts';
import { createInPlaceSession, createSession, runSession } from '../runtime/session.ts';
import { createInput } from '../samples/samples.ts';
import type { PackedModel } from './packed-model.ts';
import { passesOf, sequencesIn } from './passes.ts';
import {
  type ForwardProgram,
  gradientTensors,
  type ProgramInit,
  type TrainingProgram,
  viewTensors,
} from './program.ts';
import {
  differentiateModel,
  refuseHuge,
  type TrainingGraphInit,
  tensorsOf,
  wantedBy,
} from './training-graph.ts';

interface PackedInit extends ProgramInit {
  readonly packed: PackedModel;
}

/** sum = kept · sum + share · part. */
function mix(sum: Float32Array, kept: number, part: Float32Array, share: number): void {
  for (let i = 0; i < sum.length; i++) sum[i] = kept * (sum[i] as number) + share * (part[i] as number);
}

/** As `createTrainingProgram`, on the CPU. */
export async function createPackedTraining(
  init: PackedInit &
    TrainingGraphInit & { readonly parameters: Float32Array; readonly gradient: Float32Array },
): Promise<TrainingProgram> {
  const { runModel, packed, frozen, parameters, gradient, sizes, threads } = init;
  const { layout } = runModel;
  const shape = sizes.shapes.tokens ?? [];
  const [batch = 1, context = 1] = shape;
  const whole = differentiateModel(packed.model, init);
  const longest = Math.min(batch * context, Math.max(context, passTokensMax));
  refuseHuge(fixDimensions(whole, { tokens: longest, predictions: longest }), init);
  const model = frozen.readBy(whole);
  const session = await createInPlaceSession(model, threads, {}, { optimize: false });
  const weights = wantedBy(
    model.graph.inputs.map(({ name }) => name),
    { ...viewTensors(parameters, layout), ...frozen.feeds },
  );
  const loss = new Float32Array(1);
  const fetchesInto = (vector: Float32Array) => ({
    vector,
    tensors: { ...gradientTensors(vector, layout, model), loss: new Tensor('float32', loss, []) },
  });
  const first = fetchesInto(gradient);
  let later: typeof first | undefined;
  const inputs = { tokens: createInput('int64', shape), targets: createInput('int64', shape) };
  return {
    inputs,
    async run() {
      let mean = 0;
      let done = 0;
      for (const pass of passesOf(sequencesIn(inputs, packed.ignored), packed.ignored, passTokensMax)) {
        if (done > 0) later ??= fetchesInto(new Float32Array(gradient.length));
        const { vector, tensors } = done > 0 && later ? later : first;
        await session.run({ ...weights, ...tensorsOf(pass.inputs) }, tensors);
        const weight = pass.share / (done + pass.share);
        if (done > 0) mix(gradient, 1 - weight, vector, weight);
        mean += pass.share * (loss[0] as number);
        done += pass.share;
      }
      if (done === 0) gradient.fill(0);
      return mean;
    },
  };
}

/** As `createForwardProgram` for the output `loss`. */
export async function createPackedLoss({
  runModel,
  packed,
  frozen,
  threads,
}: PackedInit): Promise<ForwardProgram> {
  const session = await createSession(frozen.readBy(packed.model), threads, {}, { optimize: false });
  return {
    async run(parameters, inputs) {
      const weights = wantedBy(session.inputNames, {
        ...viewTensors(parameters, runModel.layout),
        ...frozen.feeds,
      });
      let mean = 0;
      for (const pass of passesOf(sequencesIn(inputs, packed.ignored), packed.ignored, passTokensMax)) {
        const { loss } = await runSession(session, { ...weights, ...tensorsOf(pass.inputs) }, ['loss']);
        mean += pass.share * ((loss as Tensor).data[0] as number);
      }
      return Float32Array.of(mean);
    },
  };
}
