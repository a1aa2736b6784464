/** A part's run has the trunk's model, which is in the store already, and training settings of its own. */
import {
  encodeRunConfig,
  formatFor,
  nameBlob,
  parseRunConfig,
  runIdOf,
  vectorBytes,
} from '@murmuration/base';
import type { Trunk } from '@murmuration/protocol';
import { hashBytes } from '@murmuration/store';
import { draftRun, type RunDraft, type RunOptions } from '../create-run.ts';

/**
 * Drafts a run that trains a part on `trunk`. `options.model` contains the trunk's graph and tokenizer, and only the
 * part's weights (none for a new part). Throws `RunConfigError`.
 */
export function draftPartRun(trunk: Trunk, options: RunOptions): RunDraft {
  const { model, initial } = trunk.run;
  const draft = draftRun(options);
  const weights = options.model.parameters && vectorBytes(options.model.parameters);
  const tensors = weights ? nameBlob(weights, hashBytes).cid : initial.tensors;
  const settings = { ...draft.run, model, initial: { ...initial, tensors }, partOf: trunk.runId };
  const run = parseRunConfig({ ...settings, protocol: formatFor(settings) });
  const runId = runIdOf(run);
  const blobs = new Map(
    [...draft.blobs].filter(([cid]) => cid !== draft.runId && cid !== draft.run.model.graph),
  );
  blobs
    .set(runId, encodeRunConfig(run))
    .set(model.graph, draft.blobs.get(draft.run.model.graph) as Uint8Array);
  if (weights) blobs.set(tensors, weights);
  return { run, runId, blobs, storeWeights: async () => ({ run, runId, blobs }) };
}
