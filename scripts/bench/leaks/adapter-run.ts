/** A run that teaches DistilGPT2 by small adapters beside its weights, with what `murmur init --train lora` takes for them. */
import { type CreatedRun, createRun } from '@murmuration/peer';
import { adapterDeltas, adapterOptimizer, adapterOptions } from '@murmuration/recipe/presets';
import { modelFromFile } from '@murmuration/run';
import { fetchHubModel } from '../../fetch-hub-model.ts';
import { peerOf } from '../../lab/ledger.ts';

export async function createAdapterRun(plan: {
  readonly peers: number;
  readonly rounds: number;
  /** Tokens of a sample. */
  readonly context: number;
  /** Samples of a step. */
  readonly samples: number;
}): Promise<CreatedRun> {
  const { peers, rounds, context, samples } = plan;
  const file = await fetchHubModel();
  const { model } = await modelFromFile({
    file,
    tokenizer: file,
    samples: 'text',
    text: {},
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 8 },
    frozenBits: 'auto',
    batch: 1,
    context,
  });
  const { learningRate, steps, k } = adapterOptions;
  return createRun({
    name: 'adapters',
    nonce: '0'.repeat(32),
    model,
    rounds,
    steps,
    k,
    overlapSteps: 0,
    batch: 1,
    ...adapterDeltas,
    founders: Array.from({ length: peers }, (_, index) => peerOf(index)),
    inner: { optimizer: adapterOptimizer, learningRate, accumulate: samples },
  });
}
