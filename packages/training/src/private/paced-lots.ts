/**
 * Private steps of a packed language model. Each unit has a pass of its own length, so its gradient depends on no other unit,
 * not even by rounding. Padding is time instead of tokens: a step consists of equally long slices, each of which computes its
 * units and waits for the rest. Their length follows from the padded size (lot-padding.ts) and from the time of a fixed pass.
 */
import type { Inputs } from '@murmuration/datasets';
import { pacing } from '../defaults.ts';
import { sequencesIn, tokensIn } from '../graph/passes.ts';
import type { UnitSample } from './activation-cache.ts';
import type { LotPadding } from './lot-padding.ts';
import type { Lots } from './lots.ts';
import type { SequenceGradients } from './sequence-gradients.ts';
import type { UnitProgram } from './unit-program.ts';

interface PacedLotsInit {
  /** In micro-batches of one unit. */
  readonly lots: Lots;
  readonly gradients: SequenceGradients;
  readonly padding: LotPadding;
}

interface Clock {
  now(): number;
  sleep(ms: number): Promise<unknown>;
}

interface Slice {
  readonly units: UnitSample[];
  rows: number;
}

const realClock: Clock = {
  now: () => performance.now(),
  sleep: (ms) => new Promise((resume) => setTimeout(resume, ms)),
};

/** `run` also reads the samples, so that a slice's time includes that. */
export class PacedLots implements Lots, UnitProgram {
  readonly position = 0;
  readonly maskSeeds: readonly string[] = [];
  /** The number of units in the newest slice. */
  readonly weights: Float32Array = new Float32Array(1);
  readonly inputs: Inputs;
  readonly parameters: Float32Array;
  tokens = 0;
  readonly #init: PacedLotsInit;
  readonly #clock: Clock;
  readonly #timedMs: number[] = [];
  #rowMs = 0;
  #sliceRows = 0;
  #slices: readonly Slice[] = [];
  #done = 0;

  constructor(init: PacedLotsInit, clock: Clock = realClock) {
    this.#init = init;
    this.#clock = clock;
    this.inputs = init.gradients.inputs;
    this.parameters = init.gradients.parameters;
  }

  get isStepWhole(): boolean {
    return this.#done >= this.#slices.length;
  }

  get stepShare(): number {
    return this.#done / this.#slices.length;
  }

  fill(): void {}

  discard(): void {
    this.#done = this.#slices.length;
  }

  async run(): Promise<number> {
    const clock = this.#clock;
    if (this.isStepWhole) await this.#timeRow();
    const beganMs = clock.now();
    if (this.isStepWhole) this.#divide(await this.#drawLot());
    const { units, rows } = this.#slices[this.#done++] as Slice;
    const loss = await this.#init.gradients.sum(units);
    this.weights[0] = units.length;
    this.tokens = tokensIn(units);
    if (this.isStepWhole) this.#init.padding.keep();
    const leftMs = beganMs + this.#sliceRows * this.#rowMs - clock.now();
    // On a machine that has become too slow for the deadline, the padding still adds its noise.
    await clock.sleep(leftMs >= 0 ? leftMs : Math.max(0, this.#sliceRows - rows) * this.#rowMs);
    return loss;
  }

  async #timeRow(): Promise<void> {
    const { prepare, sum, reference, rowsOf } = this.#init.gradients;
    await prepare();
    const timed = this.#timedMs;
    timed.shift();
    while (timed.length < pacing.timings) {
      const beganMs = this.#clock.now();
      await sum([reference]);
      timed.push(this.#clock.now() - beganMs);
    }
    const medianMs = timed.toSorted((a, b) => a - b)[timed.length >> 1] as number;
    this.#rowMs = (pacing.margin * medianMs) / rowsOf(reference);
  }

  async #drawLot(): Promise<readonly UnitSample[]> {
    const { lots, gradients } = this.#init;
    const lot: UnitSample[] = [];
    lots.discard();
    do {
      await lots.fill(this.inputs);
      const [sample] = lots.weights[0] ? sequencesIn(this.inputs, gradients.ignored) : [];
      const unit = lots.drawn?.[0] as number;
      if (sample)
        lot.push({ ...sample, unit, tokens: sample.tokens.slice(), targets: sample.targets.slice() });
    } while (!lots.isStepWhole);
    return lot;
  }

  /** Longest first, each into the slice that has the least. */
  #divide(lot: readonly UnitSample[]): void {
    const { rowsOf } = this.#init.gradients;
    const padded = this.#init.padding.pad(lot.reduce((sum, unit) => sum + rowsOf(unit), 0));
    this.#slices = Array.from({ length: Math.ceil(padded / pacing.sliceRows) }, () => ({
      units: [],
      rows: 0,
    }));
    this.#sliceRows = padded / this.#slices.length;
    this.#done = 0;
    for (const unit of lot.toSorted((a, b) => rowsOf(b) - rowsOf(a))) {
      const least = this.#slices.reduce((best, each) => (each.rows < best.rows ? each : best));
      least.units.push(unit);
      least.rows += rowsOf(unit);
    }
  }
}
