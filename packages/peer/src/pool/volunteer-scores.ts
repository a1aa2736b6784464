/**
 * A host scores a few volunteers at a time on its validation split, and evicts those that keep doing harm.
 *
 * A language that the host lacks raises its loss too, and the more clearly the larger the model is: no limit on the effect
 * separates it from an attack. But it disputes few parameters, and is unrelated to the host's gradient in the others. So a
 * volunteer is evicted only if most of its delta points uphill. Clipping bounds the rest.
 */
import type { PeerId } from '@murmuration/base';
import type { ScoredPooledDelta } from '@murmuration/delta';
import type { Engine } from '@murmuration/engine';
import type { PooledDelta } from '@murmuration/session';
import { scoredBytesMax, volunteerTrial } from '../defaults.ts';

export interface VolunteerScoresComponents {
  readonly engine: Pick<Engine, 'scoreDeltas'>;
  evict(peer: PeerId): void;
}

const { volunteersMax, blocks, deltasMin, uphillShareMin, harmMin, usualFactor, benefitShare } =
  volunteerTrial;

type Score = Readonly<Record<ScoredPooledDelta['measure'], number>>;

const meanOf = (scores: readonly Score[], measure: keyof Score): number =>
  scores.reduce((sum, score) => sum + score[measure], 0) / scores.length;

/** Effects grow with the model and the batch, so the limit also follows the other volunteers' mean effects. */
function isHarmful(effect: number, others: readonly number[]): boolean {
  const sorted = others.toSorted((a, b) => a - b);
  const [usual = 0, best = 0] = [sorted[sorted.length >> 1], sorted.at(-1)];
  return -effect > Math.max(harmMin, -usualFactor * usual, benefitShare * best);
}

/** Volunteers cannot know when they are scored. */
function drawAuthors(deltas: readonly PooledDelta[]): readonly PeerId[] {
  const bytesMax = Math.max(...deltas.map(({ bytes }) => bytes.length));
  return [...new Map(deltas.map(({ author }) => [author, Math.random()]))]
    .sort(([, a], [, b]) => a - b)
    .slice(0, Math.min(volunteersMax, Math.ceil(scoredBytesMax / bytesMax)))
    .map(([author]) => author);
}

export class VolunteerScores {
  readonly #components: VolunteerScoresComponents;
  /** Of the volunteers on trial. */
  #scores = new Map<PeerId, Score[]>();
  #blocks = 0;
  #isMeasuring = false;

  constructor(components: VolunteerScoresComponents) {
    this.#components = components;
  }

  /** Never rejects. Blocks that arrive during a measurement are skipped. */
  readonly onMerged = async (deltas: readonly PooledDelta[], height: number): Promise<void> => {
    if (this.#isMeasuring) return;
    this.#isMeasuring = true;
    try {
      if (this.#blocks % blocks === 0)
        this.#scores = new Map(drawAuthors(deltas).map((author) => [author, []]));
      await this.#score(deltas, height);
      if (++this.#blocks % blocks === 0) this.#judge();
    } catch {
      // An engine that has died is the session's business.
    } finally {
      this.#isMeasuring = false;
    }
  };

  async #score(deltas: readonly PooledDelta[], height: number): Promise<void> {
    const sample = [...this.#scores.keys()].flatMap(
      (peer) => deltas.findLast(({ author }) => author === peer) ?? [],
    );
    if (sample.length === 0) return;
    const asked = (measure: keyof Score): ScoredPooledDelta[] =>
      sample.map(({ author, base, blob, norm }) => ({ author, base, blob, norm, height, measure }));
    const values = await this.#components.engine.scoreDeltas(
      [...asked('effect'), ...asked('uphillShare')],
      new Map(sample.map(({ blob, bytes }) => [blob, bytes])),
    );
    if (!values) return;
    for (const [at, { author }] of sample.entries())
      this.#scores
        .get(author)
        ?.push({ effect: values[at] as number, uphillShare: values[sample.length + at] as number });
  }

  #judge(): void {
    const tried = [...this.#scores].filter(([, scores]) => scores.length >= deltasMin);
    const effects = tried.map(([, scores]) => meanOf(scores, 'effect'));
    for (const [at, [author, scores]] of tried.entries())
      if (
        meanOf(scores, 'uphillShare') > uphillShareMin &&
        isHarmful(effects[at] as number, effects.toSpliced(at, 1))
      )
        this.#components.evict(author);
  }
}
