/**
 * Sessions of stock onnxruntime: the options that training needs, and failures as `EngineError`.
 *
 * A training session writes its outputs where the caller says, and nowhere else. onnxruntime's binding for Node, once
 * the run is over, also copies every output into a new buffer, to return it: for gradients that is as much memory as
 * the parameters, and a tenth of the step's time. Outputs are converted in order, and the first one that is no tensor
 * ends the conversion with an error. So a training graph gets such an output in front, and that error means success.
 */

import { EngineError } from '@murmuration/base';
import { inferShapes, type Model, type Node, type ValueInfo, writeModelWithShapes } from '@murmuration/graph';
import type { InferenceSession } from 'onnxruntime-node';
import { ownErrorsOnly, runtime } from './load-runtime.ts';

const badGraph = (did: string, error: unknown): EngineError =>
  new EngineError(
    `The model graph ${did}: ${(error as Error).message}`,
    { code: 'bad-graph' },
    { cause: error },
  );

/**
 * onnxruntime loses symbolic sizes at each Reshape. It then finds no buffer to reuse, after a search that is quadratic in
 * the number of nodes: 20 seconds for 7,000. The shapes of products save another third of the loading time.
 */
function lostShapesIn(model: Model): readonly ValueInfo[] {
  const known = inferShapes(model);
  return model.graph.nodes.flatMap(({ operator, outputs: [name = ''] }) => {
    const { type, shape } = known.get(name) ?? {};
    return ['Reshape', 'Gemm'].includes(operator) && type && shape ? [{ name, type, shape }] : [];
  });
}

export interface SessionOptions {
  /** Fixes symbolic sizes. */
  readonly dimensions?: Readonly<Record<string, number>>;
  /** onnxruntime rewrites a graph before it runs it. For ten thousand nodes that takes ten seconds. */
  readonly disabledOptimizers?: readonly string[] | 'all';
  /** Frees a run's memory at its end. Otherwise each session keeps its peak for the next run, which is faster. */
  readonly freesMemory?: boolean;
  /** Has the graph's external data. */
  readonly weightsFolder?: string | undefined;
  readonly provider?: InferenceSession.ExecutionProviderConfig;
  readonly more?: InferenceSession.SessionOptions;
}

/**
 * Loads a graph. Throws `EngineError` `bad-graph`.
 *
 * Flush-to-zero stays off, although a masked softmax produces denormals, which are slow on Intel CPUs. It would also change
 * JavaScript's arithmetic, and peers could compute different states.
 */
export async function createSession(
  model: Model,
  threads: number,
  options: SessionOptions = {},
): Promise<InferenceSession> {
  const { dimensions = {}, disabledOptimizers = [], freesMemory, weightsFolder, provider, more } = options;
  const { InferenceSession } = runtime();
  try {
    return await InferenceSession.create(
      writeModelWithShapes(model, disabledOptimizers === 'all' ? lostShapesIn(model) : []),
      {
        ...more,
        executionProviders: [provider ?? 'cpu'],
        intraOpNumThreads: threads,
        interOpNumThreads: 1,
        executionMode: 'sequential',
        graphOptimizationLevel: disabledOptimizers === 'all' ? 'disabled' : 'all',
        // One block planned for a whole step costs 55 MB more at 0.9 M parameters, 250 MB at 5 M, and saves no time.
        enableMemPattern: false,
        enableCpuMemArena: !freesMemory,
        freeDimensionOverrides: dimensions,
        logSeverityLevel: ownErrorsOnly,
        extra: {
          ...(weightsFolder && { session: { model_external_initializers_file_folder_path: weightsFolder } }),
          optimization: {
            disable_specified_optimizers: disabledOptimizers === 'all' ? '' : disabledOptimizers.join(';'),
          },
        },
      },
    );
  } catch (error) {
    throw badGraph('cannot run', error);
  }
}

/** What the graph makes of its inputs; a failing operator is the graph's fault. */
export async function runSession(
  session: InferenceSession,
  feeds: InferenceSession.FeedsType,
  fetches: InferenceSession.FetchesType,
): Promise<InferenceSession.ReturnType> {
  try {
    return await session.run(feeds, fetches);
  } catch (error) {
    throw badGraph('failed', error);
  }
}

/** A session whose outputs go where the caller says. */
export interface InPlaceSession {
  /** Writes each output of the graph into its fetch. Throws `EngineError` `bad-graph`. */
  run(feeds: InferenceSession.FeedsType, fetches: InferenceSession.OnnxValueMapType): Promise<void>;
  release(): Promise<void>;
}

/** Merging equal nodes would hold what is computed again on purpose; folding would store zeros of a table's size. */
export const optimizersAgainstMemory: readonly string[] = [
  'CommonSubexpressionElimination',
  'ConstantFolding',
];
/** It loses a computed shape when it joins two Reshapes, as private steps on 8-bit weights have them. */
const brokenOptimizers = ['ReshapeFusion'];

/** How the binding refuses to convert an output that is no tensor. */
const noTensor = 'Non tensor type is temporarily not supported.';

/**
 * Loads a graph whose first output is small, such as a loss, in such a way that no output is copied and that values are
 * computed when they are needed, in the graph's own order. An output may share the memory of an input. Throws
 * `EngineError` `bad-graph`.
 */
export async function createInPlaceSession(
  model: Model,
  threads: number,
  options: SessionOptions = {},
): Promise<InPlaceSession> {
  const { graph } = model;
  const last = 'engine.noTensor';
  const [loss] = graph.outputs;
  const node: Node = {
    name: last,
    operator: 'SequenceConstruct',
    domain: '',
    inputs: loss ? [loss.name] : [],
    outputs: [last],
    attributes: {},
  };
  const guarded: Model = {
    ...model,
    graph: {
      ...graph,
      nodes: [...graph.nodes, node],
      outputs: [{ name: last, type: 'float32', untyped: true }, ...graph.outputs],
    },
  };
  const disabledOptimizers = [...optimizersAgainstMemory, ...brokenOptimizers];
  const session = await createSession(guarded, threads, { disabledOptimizers, ...options });
  return {
    async run(feeds, fetches) {
      try {
        await session.run(feeds, { ...fetches, [last]: null });
      } catch (error) {
        if (!(error as Error).message.includes(noTensor)) throw badGraph('failed', error);
      }
    },
    release: () => session.release(),
  };
}
