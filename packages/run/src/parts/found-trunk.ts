/** A trunk is an open model with room for parts. Its settings have the form of a run's, in which nobody trains. */

import { tokenizerFileOf } from '@murmuration/base';
import { countOf, type FrozenBits, readModel } from '@murmuration/graph';
import { contextOf, neuronsFor, partPrefix, readModelHeader, weightShapes } from '@murmuration/models';
import { Catalog, checkRunIn, draftRun, freshNonce, type RunModel } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { openStore, readStore } from '@murmuration/store';
import { checkRun } from '@murmuration/training';
import { badOption, RunError } from '../errors.ts';
import { modelFromFile } from '../prepare/model-from-file.ts';

export interface FoundTrunkOptions {
  /** Has no run and no trunk yet. */
  readonly directory: string;
  /** A Hugging Face folder or a GGUF file. */
  readonly file: string;
  readonly name: string;
  /** That of the run that trained the trunk, if it was trained with parts. */
  readonly nonce?: string;
  /** Of each part, about; 2 % of the trunk's unless given. */
  readonly partParameters?: number | undefined;
  readonly frozenBits?: FrozenBits | undefined;
  readonly tokenizer?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Gets the share of the work that is done. */
  readonly onProgress?: ((share: number) => void) | undefined;
}

/** A part is downloaded into memory as one blob. Unless asked for, it stays small enough for a laptop to train. */
const partSize = { share: 0.02, usualMax: 64e6, max: 500e6 } as const;

/** A directory without a part of its own evaluates in windows of so many tokens. */
const contextMax = 512;

function partNeuronsOf({ file, partParameters }: FoundTrunkOptions): number {
  const header = readModelHeader(file);
  const trunk = weightShapes(header).reduce((sum, shape) => sum + countOf(shape), 0);
  const wanted = partParameters ?? Math.min(partSize.usualMax, partSize.share * trunk);
  if (wanted > partSize.max)
    throw badOption(
      `A part can have at most ${partSize.max / 1e6} million parameters. Pass a smaller --size.`,
    );
  return neuronsFor(header, wanted);
}

/** Stores the trunk in the directory, with an empty catalog. Throws as `modelFromFile` and `found`. */
export async function foundTrunk(options: FoundTrunkOptions): Promise<Trunk> {
  const {
    directory,
    file,
    name,
    nonce = freshNonce(),
    frozenBits = 'auto',
    tokenizer = file,
    signal,
    onProgress,
  } = options;
  const { model } = await modelFromFile({
    file,
    tokenizer,
    frozenBits,
    partNeurons: partNeuronsOf(options),
    trains: { kind: 'pattern', patterns: [`${partPrefix}*`] },
    loss: { kind: 'cross-entropy' },
    text: {},
    batch: 1,
    context: Math.min(contextMax, contextOf(readModelHeader(file))),
    streams: true,
    onProgress: (share) => onProgress?.(share / 2),
  });
  using store = openStore({ directory });
  const draft = draftRun({ name, model, batch: 1, nonce, founders: [store.identity.peer] });
  await checkRun(draft.run, draft.blobs);
  checkRunIn(directory, draft.run, draft.blobs.get(draft.run.model.graph) as Uint8Array);
  const { blobs, ...trunk } = await draft.storeWeights(store, {
    signal,
    onProgress: (done, total) => onProgress?.((1 + done / total) / 2),
  });
  for (const [cid, bytes] of blobs) {
    store.pinBlob(cid);
    await store.putBlob(cid, bytes);
  }
  (await Catalog.create(directory, trunk)).close();
  return trunk;
}

/** What `found` takes as the model of a part, from a directory that has the trunk. */
export async function modelOfTrunk(directory: string, { run }: Trunk): Promise<RunModel> {
  return readStore(directory, async (store) => {
    const named = tokenizerFileOf(run.data);
    const tokenizer = named && (await store.getBlob(named.file));
    const graph = await store.getBlob(run.model.graph);
    if (graph) return { graph: readModel(graph), data: run.data, ...(tokenizer && { tokenizer }) };
    throw new RunError(
      `The trunk in ${directory} is damaged. Delete the directory, and download the trunk again.`,
      {
        code: 'no-store',
      },
    );
  });
}
