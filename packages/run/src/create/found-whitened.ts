/** Creates a run whose adapters begin with a whitened A. That runs the model, so a dry run leaves it out. */

import { assert, createLayout, peerIdOf, tokenizerFileOf, weightsSeedOf } from '@murmuration/base';
import { frozenOf, storeWeights } from '@murmuration/graph';
import { freshNonce } from '@murmuration/peer';
import { machineCores } from '@murmuration/system';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import { whitenedParameters } from '@murmuration/training';
import { checkedDraft, type FoundedRun, type FoundOptions } from '../govern/found.ts';
import { foundWith } from './found-options.ts';
import { beginStep } from './progress.ts';
import type { Request } from './request.ts';

export async function foundWhitened(options: FoundOptions, request: Request): Promise<FoundedRun> {
  const { onDisk, ...model } = options.model;
  const { run, blobs } = await checkedDraft(options, peerIdOf(new Uint8Array(32)));
  const graph = blobs.get(run.model.graph);
  const file = model.tokenizer;
  const named = tokenizerFileOf(run.data);
  assert(onDisk && graph, 'a checkpoint is fine-tuned');
  const show = beginStep(request, 'checking', 'activations on general text');
  const weights = frozenOf(model.graph);
  const blob = storeWeights(weights, onDisk.frozen);
  const parameters = await whitenedParameters(
    { run, graph, frozen: blob },
    {
      tokenizer: named && file ? openTokenizer({ ...named, file }) : byteTokenizer,
      threads: request.threads ?? machineCores(),
      seed: weightsSeedOf(request, freshNonce()),
      onProgress(share) {
        request.signal?.throwIfAborted();
        show(share);
      },
    },
  );
  const frozen = weights.length > 0 && { frozen: { values: createLayout(weights).length, blob } };
  return foundWith({ ...options, model: { ...model, parameters, ...frozen } }, request);
}
