/** What this peer says beside its next contribution, in runs that are open to strangers. */
import { type RunConfig, sampleKindOf, strangersVersion } from '@murmuration/base';
import type { EngineState } from '@murmuration/engine';
import type { Results, Scores, Testimony } from '@murmuration/protocol';

type KnownSamples = Pick<EngineState, 'documents' | 'samples' | 'privacy'>;

/** A power of two: how much text there is, to the nearest half. */
const powerOfTwo = (tokens: number): number => 2 ** Math.floor(Math.log2(Math.max(1, tokens)));

/** Within 5 % of the count. */
const twoDigits = (count: number): number => Number(Math.max(1, count).toPrecision(2));

export class TestimonyNotes {
  readonly #isAsked: boolean;
  readonly #text: number;
  #scores: Scores | null = null;

  constructor(
    run: Pick<RunConfig, 'protocol' | 'data' | 'aggregation'>,
    { documents, samples, privacy }: KnownSamples,
  ) {
    const { data } = run;
    this.#isAsked = run.protocol >= strangersVersion;
    const perSample = sampleKindOf(data).unitsPerSample(data);
    const rounded = run.aggregation.weights === 'samples' ? twoDigits : powerOfTwo;
    // With differential privacy each unit counts as one sample, and their number is a declared or noisy one.
    this.#text = rounded(
      privacy ? privacy.plannedUnits * perSample : (documents?.tokens ?? (samples?.count ?? 0) * perSample),
    );
  }

  noteScores(scores: Scores): void {
    this.#scores = scores;
  }

  /**
   * Scores are said once, results as often as they are given; `undefined` in runs where contributions say nothing of this.
   */
  next(results: Results | null, improving?: boolean): Testimony | undefined {
    if (!this.#isAsked) return undefined;
    const testimony = {
      text: this.#text,
      scores: this.#scores,
      results,
      ...(improving !== undefined && { improving }),
    };
    this.#scores = null;
    return testimony;
  }
}
