/** Peers that teach the base model together, each its own records, with a promise to those in them or without. */
import { join } from 'node:path';
import type { Engine } from '@murmuration/engine';
import { createRun } from '@murmuration/peer';
import type { Guarantee } from '@murmuration/privacy';
import { adapterDeltas } from '@murmuration/recipe/presets';
import { modelFromFile } from '@murmuration/run';
import { demoRun } from '../../../packages/cli/src/demo/found-run.ts';
import { peerOf } from '../../lab/ledger.ts';
import { writeRecords } from '../leaks/records.ts';
import { trainTogether } from '../leaks/train-together.ts';
import { median } from '../median.ts';
import { lesson } from './defaults.ts';

export interface Lesson {
  /** Bits per byte of records that nobody has. */
  readonly before: number;
  readonly after: number;
  /** Of a peer's inner step, while all peers share the processor. */
  readonly stepSeconds: number;
}

export async function teach(init: {
  readonly directory: string;
  /** The base model. */
  readonly file: string;
  /** Of each peer. */
  readonly records: readonly (readonly string[])[];
  readonly measured: readonly string[];
  readonly rounds: number;
  readonly guarantee?: Guarantee | undefined;
}): Promise<Lesson> {
  const { directory, file, records, measured, rounds, guarantee } = init;
  const { rank, context, batch, accumulate, steps, k, learningRate } = lesson;
  const { model } = await modelFromFile({
    file,
    tokenizer: 'bytes',
    samples: 'text',
    text: {},
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank },
    batch,
    context,
  });
  const { spares: _, ...settings } = demoRun(rounds);
  const created = createRun({
    ...settings,
    ...adapterDeltas,
    model,
    batch,
    steps,
    k,
    kMin: k,
    inner: { ...settings.inner, learningRate, accumulate },
    nonce: '0'.repeat(32),
    founders: records.map((_, peer) => peerOf(peer)),
  });
  const heldOut = writeRecords(join(directory, 'measured'), measured);
  const losses: number[] = [];
  const seconds: number[] = [];
  async function measure([engine]: readonly Engine[]): Promise<void> {
    const { bitsPerByte = Number.NaN } = (await engine?.evaluate({ data: [heldOut], part: 'all' })) ?? {};
    losses.push(bitsPerByte);
  }
  await trainTogether({
    created,
    directory,
    rounds,
    data: records.map((own, peer) => [writeRecords(join(directory, `records-${peer}`), own)]),
    engine: { privacy: guarantee && { guarantee, ledger: join(directory, 'ledger') } },
    async onRound(round, engines, trained) {
      for (const { tokensPerSecond } of trained)
        seconds.push((batch * accumulate * context) / tokensPerSecond);
      if (round === 0) await measure(engines);
    },
    onEnd: measure,
  });
  const [before = Number.NaN, after = Number.NaN] = losses;
  return { before, after, stepSeconds: median(seconds) };
}
