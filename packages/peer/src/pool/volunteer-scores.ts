/**
 * A host scores a few volunteers at a time on its validation split, and evicts those that keep doing harm.
 *
 * A language that the host lacks raises its loss too, so only harm beyond that counts. Clipping bounds the rest.
 */
import type { PeerId } from '@murmuration/base';
import type { Engine } from '@murmuration/engine';
import type { ScoredPooledDelta } from '@murmuration/parameters/internal';
import type { PooledDelta } from '@murmuration/session/internal';
import { scoredBytesMax, volunteerTrial } from '../defaults.ts';

export interface VolunteerScoresComponents {
  readonly engine: Pick<Engine, 'scoreDeltas'>;
  evict(peer: PeerId): void;
}

const { volunteersMax, blocks, deltasMin, harmMin, usualFactor, benefitShare } = volunteerTrial;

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
  #effects = new Map<PeerId, number[]>();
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
        this.#effects = new Map(drawAuthors(deltas).map((author) => [author, []]));
      await this.#score(deltas, height);
      if (++this.#blocks % blocks === 0) this.#judge();
    } catch {
      // An engine that has died is the session's business.
    } finally {
      this.#isMeasuring = false;
    }
  };

  async #score(deltas: readonly PooledDelta[], height: number): Promise<void> {
    const sample = [...this.#effects.keys()].flatMap(
      (peer) => deltas.findLast(({ author }) => author === peer) ?? [],
    );
    if (sample.length === 0) return;
    const effects = await this.#components.engine.scoreDeltas(
      sample.map(
        ({ author, base, blob, norm }): ScoredPooledDelta => ({
          author,
          base,
          blob,
          norm,
          height,
          isPooled: true,
        }),
      ),
      new Map(sample.map(({ blob, bytes }) => [blob, bytes])),
    );
    if (effects)
      for (const [at, { author }] of sample.entries()) this.#effects.get(author)?.push(effects[at] as number);
  }

  #judge(): void {
    const tried = [...this.#effects].filter(([, effects]) => effects.length >= deltasMin);
    const means = tried.map(([, effects]) => effects.reduce((sum, effect) => sum + effect) / effects.length);
    for (const [at, [author]] of tried.entries())
      if (isHarmful(means[at] as number, means.toSpliced(at, 1))) this.#components.evict(author);
  }
}
