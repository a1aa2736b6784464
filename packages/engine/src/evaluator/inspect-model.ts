/**
 * What a training model would do on this machine: are its gradients right, how much memory and time does a step take?
 * It is run on samples of one's own, or on made-up ones (`made-up-samples.ts`).
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createLayout,
  EngineError,
  type ParameterLayout,
  type SampleKind,
  sampleKinds,
  tensorView,
} from '@murmuration/base';
import {
  createInputs,
  madeUpSamples,
  type RunData,
  readerOf,
  sizeInputs,
  valueRulesOf,
} from '@murmuration/datasets';
import {
  type CheckedDirections,
  type CheckedTogether,
  classesOf,
  differentiate,
  estimateMemory,
  fixDimensions,
  frozenOf,
  initializeParameters,
  type MemoryEstimate,
  type Model,
  outsideTraining,
  type ParameterDeclaration,
  parametersOf,
  type RunModel,
  sampleDirections,
  type Tensor,
  type ValueInfo,
  type WithoutWeights,
} from '@murmuration/graph';
import { machineMemory, memoryShareMax, removeTree } from '@murmuration/system';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import {
  createSession,
  createTensor,
  type InferenceSession,
  type Tensor as RuntimeTensor,
  readTokenizer,
  runSession,
  type TokenizerChoice,
} from '@murmuration/training';
import { inspectedTextBytesMax, inspectionRunsMin, inspectionSteps, inspectionStepsMs } from './defaults.ts';

/** What was found. */
export interface ModelInspection {
  /** Of each parameter that was checked by itself: of all, unless the time for it was limited. */
  readonly gradients: readonly CheckedDirections[];
  /** The parameters that were not. */
  readonly unchecked: readonly string[];
  /** What was found where several parameters, unchecked ones among them, were moved at once. */
  readonly together: readonly CheckedTogether[];
  /** Bytes: the graph's values in one step, and the engine's vectors. */
  readonly memory: { readonly activations: number; readonly vectors: number; readonly unknown: number };
  /** Forward and backward pass, the median of a few, ms. */
  readonly stepMs: number;
  readonly loss: number;
}

/** θ, θ_local, residual, gradient and two moments. */
const vectorsPerParameter = 6;

/** Sizes of the symbols of a model's inputs. */
export interface SampleSizes {
  /** Of symbols without a size of their own: the first dimension of an input, and the others. */
  readonly batch: number;
  readonly context: number;
  readonly named: Readonly<Record<string, number>>;
}

function symbolSizes(
  inputs: readonly ValueInfo[],
  { batch, context, named }: SampleSizes,
): Record<string, number> {
  const sizes: Record<string, number> = {};
  for (const { shape } of inputs)
    shape?.forEach((dimension, axis) => {
      if (typeof dimension === 'string') sizes[dimension] ??= axis === 0 ? batch : context;
    });
  return { ...sizes, ...named };
}

const tensorsOf = (layout: ParameterLayout, vector: Float32Array): readonly Tensor[] =>
  layout.slots.map((slot) => ({
    name: slot.name,
    type: 'float32',
    shape: slot.shape,
    data: tensorView(vector, slot),
  }));

/** Runs models on this machine; each is loaded once. */
function createRunner(threads: number) {
  const sessions = new Map<Model, InferenceSession>();
  return async (
    model: Model,
    feeds: Readonly<Record<string, Tensor>>,
    wanted?: readonly string[],
  ): Promise<Record<string, Float32Array>> => {
    const session = sessions.get(model) ?? (await createSession(model, threads));
    sessions.set(model, session);
    const given = session.inputNames.map((name): [string, RuntimeTensor] => {
      const { type, data, shape } = feeds[name] as Tensor;
      return [name, createTensor(type as 'float32', data as Float32Array, shape)];
    });
    const outputs = await runSession(session, Object.fromEntries(given), [
      ...(wanted ?? session.outputNames),
    ]);
    return Object.fromEntries(
      Object.entries(outputs).map(([name, tensor]) => [name, tensor.data as Float32Array]),
    );
  };
}

/** Dropout as outside training: a loss that is drawn anew at each pass has no slope. */
const withoutDropout = (model: Model): Model => ({
  ...model,
  graph: {
    ...model.graph,
    nodes: model.graph.nodes.map((node) => (node.operator === 'Dropout' ? outsideTraining(node) : node)),
  },
});

/** A matrix of zeros, as an adapter begins with, would hide the gradient of the one that it is multiplied by. */
const awayFromZero = (declaration: ParameterDeclaration): ParameterDeclaration => {
  const { initial, shape } = declaration;
  const isHidden = shape.length > 1 && initial.kind === 'constant' && initial.value === 0;
  return isHidden
    ? { ...declaration, initial: { kind: 'uniform', limit: 1 / Math.sqrt(shape[0] ?? 1) } }
    : declaration;
};

/** The parameters' first values: those given, or drawn. */
function firstValues(
  given: Float32Array,
  declarations: readonly ParameterDeclaration[],
  { length }: ParameterLayout,
): Float32Array {
  if (given.length > 0) return given;
  const bytes = 4 * length;
  const bytesMax = machineMemory().bytes;
  if (bytes > bytesMax)
    throw new EngineError(
      `The model is too large: its ${length} trainable parameters exceed this machine's ${bytesMax} bytes of memory.`,
      {
        code: 'too-many-parameters',
        bytes,
        bytesMax,
      },
    );
  return initializeParameters(declarations.map(awayFromZero), 'inspection');
}

/** How a training model is inspected. */
export interface InspectionOptions {
  readonly sizes: SampleSizes;
  readonly threads: number;
  /** Files of samples, as a run would train on; without them samples are made up. */
  readonly data?: readonly string[];
  /** What such files are. */
  readonly dataKind?: SampleKind;
  /** Of text. */
  readonly tokenizer?: TokenizerChoice;
  /** Bytes that a step may take; nine tenths of the machine's memory unless given. */
  readonly memoryMaxBytes?: number;
  /**
   * Milliseconds after which no other gradient is checked. What matters most comes first: all at once, those of each
   * kind at once, then one by one. Without it each is checked by itself.
   */
  readonly checkMs?: number;
}

/** How far an inspection is: the graph is made and loaded, it takes its first steps, gradients are checked. */
export type InspectionProgress =
  | { readonly stage: 'preparing' | 'stepping' }
  | { readonly stage: 'checking'; readonly checked: number; readonly parameters: number };

/** The first samples of files. Throws `EngineError` as reading them does. */
async function samplesFrom(
  paths: readonly string[],
  fed: Parameters<typeof valueRulesOf>[0],
  { sizes: { batch, context }, dataKind = 'arrays', tokenizer }: InspectionOptions,
): Promise<{ readonly samples: readonly Tensor[]; readonly sizes: Readonly<Record<string, number>> }> {
  const { inputs } = fed;
  const settings = sampleKinds[dataKind].choose({ context });
  const source = readTokenizer(tokenizer);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-inspection-'));
  let read: RunData | undefined;
  try {
    read = await readerOf(settings).read(
      {
        paths,
        directory,
        bytesMax: inspectedTextBytesMax,
        ignored: classesOf(fed.model)?.ignore,
        splitSeed: 'inspection',
        batch,
        inputs,
        rules: valueRulesOf(fed),
        tokenizer: source ? openTokenizer(source) : byteTokenizer,
      },
      settings,
    );
    const { shapes, sizes } = sizeInputs(inputs, batch, read.sampleShapes ?? {});
    const filled = createInputs(inputs, shapes);
    await read.source({ seed: 'inspection', position: 0 }).fill(filled);
    return { samples: Object.entries(filled).map(([name, values]) => ({ name, ...values })), sizes };
  } finally {
    read?.close?.();
    removeTree(directory);
  }
}

/** What one run takes. Throws `EngineError` `too-much-memory` for more than there is. */
function checkedMemory(
  training: Model,
  sizes: Readonly<Record<string, number>>,
  bytesMax = memoryShareMax * machineMemory().bytes,
): MemoryEstimate {
  const estimate = estimateMemory(training, sizes);
  const bytes = estimate.given + estimate.outputs + estimate.peak;
  if (bytes > bytesMax)
    throw new EngineError(
      `Not enough memory: a training step needs about ${bytes} bytes, but the limit is ${Math.floor(bytesMax)}.`,
      { code: 'too-much-memory', bytes, bytesMax },
    );
  return estimate;
}

/** The first step, with its gradients, and how long others take, which need none: the engine writes them in place. */
async function takeSteps(run: RunModel, training: Model, feeds: Readonly<Record<string, Tensor>>) {
  const outputs = await run(training, feeds);
  const times: number[] = [];
  const startedMs = performance.now();
  while (times.length < inspectionSteps && performance.now() - startedMs < inspectionStepsMs) {
    const stepStartedMs = performance.now();
    await run(training, feeds, ['loss']);
    times.push(performance.now() - stepStartedMs);
  }
  const stepMs = times.toSorted((left, right) => left - right)[Math.floor(times.length / 2)] as number;
  return { outputs, stepMs };
}

/**
 * Runs a training model on samples. Throws `EngineError` `bad-samples` for an input that cannot be made up or is too
 * large, `too-many-parameters`, `too-much-memory`, `bad-graph`, and what reading data throws; `AutodiffError` for a
 * graph without gradients.
 */
export async function inspectModel(
  { model: whole, parameters, frozen }: WithoutWeights,
  options: InspectionOptions,
  onProgress: (progress: InspectionProgress) => void = () => undefined,
): Promise<ModelInspection> {
  const startedMs = performance.now();
  const model = withoutDropout(whole);
  const declarations = parametersOf(model);
  const layout = createLayout(declarations);
  const frozenLayout = createLayout(frozenOf(model));
  const begun = firstValues(parameters, declarations, layout);
  const frozenTensors = frozenLayout.slots.map(
    ({ name, shape }): Tensor => ({ name, shape, type: 'float32', data: frozen.tensor(name) }),
  );
  const weights = [...tensorsOf(layout, begun), ...frozenTensors];
  const given = new Set(weights.map(({ name }) => name));
  const inputs = model.graph.inputs.filter(({ name }) => !given.has(name));
  const trained = declarations.filter(({ update }) => update === undefined).map(({ name }) => name);
  const wanted = symbolSizes(inputs, options.sizes);
  const read =
    options.data &&
    (await samplesFrom(options.data, { model, inputs, layout, frozen: frozenLayout }, options));
  const sizes = { ...wanted, ...read?.sizes };
  const request = { loss: 'loss', parameters: trained };
  const training = differentiate(fixDimensions(model, sizes), request);
  const { peak, unknown } = checkedMemory(training, sizes, options.memoryMaxBytes);
  const samples = read?.samples ?? madeUpSamples(model, inputs, sizes);
  const feeds = Object.fromEntries([...weights, ...samples].map((tensor) => [tensor.name, tensor]));
  const run = createRunner(options.threads);
  onProgress({ stage: 'stepping' });
  const { outputs, stepMs } = await takeSteps(run, training, feeds);
  const { checkMs } = options;
  let runs = 0;
  const mayRun = (): boolean =>
    runs++ < inspectionRunsMin || performance.now() - startedMs + stepMs < (checkMs ?? 0);
  const found = await sampleDirections(model, feeds, {
    ...request,
    run,
    first: { training, outputs },
    ...(checkMs !== undefined && { mayRun }),
    onProgress: (checked) => onProgress({ stage: 'checking', checked, parameters: trained.length }),
  });
  return {
    ...found,
    memory: {
      activations: peak,
      vectors: 4 * (vectorsPerParameter * layout.length + frozenLayout.length),
      unknown,
    },
    stepMs,
    loss: outputs.loss?.[0] ?? Number.NaN,
  };
}
