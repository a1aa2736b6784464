import { type TextSettings, textSettingsOf } from '@murmuration/base';
import type { Engine } from '@murmuration/engine';
import { hashBytes } from '@murmuration/store';
import { fromString as bytesOf } from 'uint8arrays/from-string';
import type { PeerConfig } from '../peer-config.ts';
import { type MetricsReport, reportOf } from './measured-metrics.ts';

/** The data to evaluate on, and their size limit. */
export interface MeasuredSamples {
  /** What the peer trains on, and which text of it is read. */
  readonly config: Pick<PeerConfig, 'data' | keyof TextSettings>;
  /** Path of an evaluation set; `undefined`: the held-out part of the peer's own data. */
  readonly set: string | undefined;
  readonly bytesMax: number;
}

/** A loss, in nats per byte for text, with a fingerprint of the evaluated samples. */
export interface MeasuredLoss {
  readonly loss: number;
  readonly sample: number;
  /** Of text that was predicted, or of rows. */
  readonly bytes: number;
  /** Of a classifier or a regression. */
  readonly report?: MetricsReport;
  /** As in `Evaluation`. */
  readonly waitedMs?: number;
}

/** A number, since it is kept as one: 48 bits of a hash. */
const nameOfSample = (facts: readonly (string | number | undefined)[]): number =>
  Buffer.from(hashBytes(bytesOf(JSON.stringify(facts)))).readUIntBE(0, 6);

/** Computes the loss of the certified, local or initial parameters. Throws as `Engine.evaluate`. */
export async function measureLoss(
  engine: Pick<Engine, 'evaluate'>,
  { config, set, bytesMax }: MeasuredSamples,
  parameters: 'common' | 'local' | 'initial' = 'common',
): Promise<MeasuredLoss> {
  const found = await engine.evaluate({
    ...(set === undefined ? { part: 'held-out' } : { data: [set], part: 'all', ...textSettingsOf(config) }),
    parameters,
    bytesMax,
  });
  const report = reportOf(found);
  return {
    loss: found.bitsPerByte === undefined ? found.loss : found.bitsPerByte * Math.LN2,
    sample: nameOfSample(set === undefined ? [...config.data, found.bytes, found.measured] : [found.digest]),
    bytes: found.bytes,
    ...(found.waitedMs !== undefined && { waitedMs: found.waitedMs }),
    ...(report && { report }),
  };
}
