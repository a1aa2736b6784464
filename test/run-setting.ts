/** Small runs, and names of peers and blocks, that tests share. */
import {
  type Cid,
  cidOf,
  exampleRun,
  nameBlob,
  type PeerId,
  parseRunConfig,
  peerIdOf,
  type RunConfig,
  type RunConfigInput,
  runIdOf,
} from '@murmuration/base';
import {
  type GptConfig,
  gpt,
  initializeParameters,
  type Model,
  parametersOf,
  writeModel,
} from '@murmuration/graph';

/** The peer whose key is 32 times this byte. */
export const peer = (byte: number): PeerId => peerIdOf(new Uint8Array(32).fill(byte));

/** A block's name, for tests that need no block. */
export const block = (name: string): Cid => cidOf(new TextEncoder().encode(name), 'dag-cbor');
export const genesis: Cid = block('genesis');

export interface Setting {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly graph: Uint8Array;
}

/** A run around a training model whose first parameters the seed draws. */
export function settingOf(model: Model, changes: Partial<RunConfigInput> = {}, seed = 'seed'): Setting {
  const graph = writeModel(model);
  const initial = initializeParameters(parametersOf(model), seed);
  const run = parseRunConfig({
    ...exampleRun,
    name: 'engine test',
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    initial: {
      seed: 'seed',
      tensors: nameBlob(new Uint8Array(initial.buffer)).cid,
      parameters: initial.length,
    },
    delta: { ...exampleRun.delta, blobBytesMax: 65_536 },
    founders: [peer(1), peer(2)],
    ...changes,
  });
  return { run, runId: runIdOf(run), graph };
}

/** A run of a transformer of about 30,000 parameters, eight samples of 32 bytes a step. */
export function createSetting(
  changes: {
    readonly model?: Partial<GptConfig>;
    readonly seed?: string;
    readonly run?: Partial<RunConfigInput>;
  } = {},
): Setting {
  const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2, ...changes.model });
  return settingOf(model, changes.run, changes.seed);
}
