/** A site's rows as the input of the run's output layer, and what a model scores on them. */

import { assert, type ProbeSettings } from '@murmuration/base';
import type { EvaluationBatch, Inputs, InputValues } from '@murmuration/datasets';
import { encoderPassTokensMax, probeBatches } from '../defaults.ts';
import { createForwardPass, type ForwardPass } from '../graph/program.ts';
import { groupByLength, inputsOfGroup } from '../graph/trimmed-rows.ts';
import type { OpenedRun } from '../open-run.ts';

export interface ProbeRecord {
  readonly features: Float32Array;
  /** The indices of its classes. */
  readonly labels: readonly number[];
  /** The weights of a privacy unit's records add up to 1. */
  readonly weight: number;
}

/** Long work, which yields the share that is done. */
export type Work<Result> = AsyncGenerator<number, Result, void>;

export async function finish<Result>(work: Work<Result>): Promise<Result> {
  for (;;) {
    const next = await work.next();
    if (next.done) return next.value;
  }
}

type Part = 'training' | 'held-out';

export interface RecordsInit extends Pick<OpenedRun, 'runModel' | 'frozen' | 'data'> {
  readonly threads: number;
  readonly probe: ProbeSettings;
  /** Marks of the privacy units that nothing may depend on. */
  readonly leftOut?: BigUint64Array | undefined;
  /** Whether fine-tuning steps read the frozen features, which then stay in memory. */
  readonly areReused: boolean;
  initial(): Float32Array;
}

function labelsIn({ data }: InputValues, row: number, { classes, multiple }: ProbeSettings): number[] {
  if (!multiple) return [Number(data[row])];
  return Array.from({ length: classes }, (_, label) => label).filter((label) => data[row * classes + label]);
}

/** Texts of similar length share a pass. */
function passesOf(
  batch: EvaluationBatch,
): readonly { readonly rows: readonly number[]; readonly inputs: Inputs }[] {
  const { targets: _, ...inputs } = batch.inputs;
  if (!inputs.attention_mask)
    return [{ rows: Array.from({ length: batch.weight }, (_, row) => row), inputs }];
  return groupByLength(inputs, encoderPassTokensMax).map((group) => ({
    ...group,
    inputs: inputsOfGroup(inputs, group),
  }));
}

export class RecordReader {
  readonly #init: RecordsInit;
  #pass: Promise<ForwardPass> | undefined;
  readonly #frozen = new Map<Part, readonly ProbeRecord[]>();

  constructor(init: RecordsInit) {
    this.#init = init;
  }

  get areReused(): boolean {
    return this.#init.areReused;
  }

  async *frozen(part: Part): Work<readonly ProbeRecord[]> {
    const records = this.#frozen.get(part) ?? (yield* this.read(part, this.#init.initial()));
    if (part === 'held-out' || this.areReused) this.#frozen.set(part, records);
    return records;
  }

  /** Runs the encoder with these parameters over one side of the split. */
  async *read(part: Part, parameters: Float32Array): Work<ProbeRecord[]> {
    const { data, probe, leftOut } = this.#init;
    const excluded = new Set<unknown>(leftOut);
    const size = data.sampleShapes?.attention_mask ? probeBatches.texts : probeBatches.images;
    const rows: (Omit<ProbeRecord, 'weight'> & { readonly unit: unknown })[] = [];
    for await (const batch of data.side?.(part, size) ?? []) {
      for (const pass of passesOf(batch)) {
        const all = await this.#featuresOf(parameters, pass.inputs);
        for (const [at, row] of pass.rows.entries()) {
          const features = all.slice(at * probe.width, (at + 1) * probe.width);
          const labels = labelsIn(batch.inputs.targets as InputValues, row, probe);
          const unit = (leftOut && batch.groups?.[row]) ?? rows.length;
          if (!excluded.has(unit) && features.every(Number.isFinite)) rows.push({ features, labels, unit });
        }
        yield rows.length / (data.samples?.count ?? 1);
      }
    }
    const units = Map.groupBy(rows, ({ unit }) => unit);
    return rows.map(({ unit, ...row }) => ({ ...row, weight: 1 / (units.get(unit)?.length ?? 1) }));
  }

  async #featuresOf(...given: Parameters<ForwardPass>): Promise<Float32Array> {
    const { runModel, probe } = this.#init;
    const weight = runModel.layout.slots.find(({ offset }) => offset === probe.weight)?.name;
    const features = runModel.model.graph.nodes.find(({ inputs }) => inputs[1] === weight)?.inputs[0];
    assert(features, "the probe's weight is that of a product");
    this.#pass ??= createForwardPass(this.#init, [features]);
    return (await (await this.#pass)(...given))[0] as Float32Array;
  }
}

/** Each class's probability minus its truth: the gradient of the loss by the logits. */
export function errorsOf(
  logits: readonly number[],
  labels: readonly number[],
  { multiple }: ProbeSettings,
): number[] {
  const largest = multiple ? 0 : Math.max(...logits);
  const odds = logits.map((logit) => Math.exp(logit - largest));
  const sum = odds.reduce((all, one) => all + one);
  return odds.map(
    (one, label) => (multiple ? 1 - 1 / (1 + one) : one / sum) - Number(labels.includes(label)),
  );
}

export const brierScore = (...given: Parameters<typeof errorsOf>): number =>
  errorsOf(...given).reduce((sum, error) => sum + error * error, 0);
