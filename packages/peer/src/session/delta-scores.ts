/**
 * Measures now and then what the deltas of others did to the loss on this peer's own held-out data, so that its next
 * contribution can say so. A peer that promises something to the people in its data never does.
 */
import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { ScoredDelta } from '@murmuration/delta';
import type { Engine } from '@murmuration/engine';
import {
  type Block,
  type Scores,
  scoredHeight,
  scoredPlaces,
  scoreOf,
  withAuthors,
} from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { scoredBytesMax } from '../defaults.ts';
import { type PeerConfig, takesJobs, trainsWith } from '../peer-config.ts';

interface DeltaScoresInit {
  readonly run: Pick<RunConfig, 'scores'>;
  readonly self: PeerId;
  readonly config: Pick<PeerConfig, 'data' | 'role' | 'privacy'>;
}

interface DeltaScoresComponents {
  readonly engine: Pick<Engine, 'scoreDeltas'>;
  readonly store: Pick<Store, 'getBlob'>;
  onScores(scores: Scores): void;
}

/** Blocks since the last period ended. */
interface Period {
  /** Heights of the first and the last one that were seen. */
  readonly from: number;
  readonly to: number;
  readonly authors: readonly PeerId[];
  /** Newest first. */
  readonly deltas: readonly ScoredDelta[];
}

export class DeltaScores {
  readonly #init: DeltaScoresInit;
  readonly #components: DeltaScoresComponents;
  #period: Period | undefined;
  #isMeasuring = false;

  constructor(init: DeltaScoresInit, components: DeltaScoresComponents) {
    this.#init = init;
    this.#components = components;
  }

  /** A block is final. `known`: height of the newest one; of an older period nobody waits for scores. */
  async settled({ height, execution }: Pick<Block, 'height' | 'execution'>, known: number): Promise<void> {
    const { run, config } = this.#init;
    if (!run.scores || !trainsWith(config) || takesJobs(config) || config.privacy) return;
    const isNext = this.#period?.to === height - 1;
    const { from, authors, deltas } = (isNext && this.#period) || { from: height, authors: [], deltas: [] };
    const { inputs } = execution;
    const period = {
      from,
      to: height,
      authors: withAuthors(authors, inputs),
      deltas: [...inputs.map((input) => ({ ...input, height })), ...deltas],
    };
    const isEnd = scoredHeight(run, height) === height;
    this.#period = isEnd ? undefined : period;
    const isWhole = from === scoredHeight(run, height - 1) + 1;
    if (isEnd && isWhole && scoredHeight(run, known) === height) await this.#score(period);
  }

  /** Who cannot measure says nothing, and trains on. */
  async #score({ authors, deltas, to: height }: Period): Promise<void> {
    if (this.#isMeasuring) return;
    this.#isMeasuring = true;
    try {
      const places = new Map(scoredPlaces(authors, this.#init.self).map((place) => [authors[place], place]));
      const effects = await this.#measure(deltas.filter(({ author }) => places.has(author)));
      const values = [...places].flatMap(([peer, place]) => {
        const found = effects.flatMap(({ author, effect }) => (author === peer ? [effect] : []));
        // What chance does grows with the root of how often it does it.
        const sum = found.reduce((total, effect) => total + effect, 0);
        return found.length > 0 ? [place, scoreOf(sum / Math.sqrt(found.length))] : [];
      });
      if (values.length > 0) this.#components.onScores({ height, values: Uint8Array.from(values) });
    } catch {
      // An engine that has died is the session's business.
    } finally {
      this.#isMeasuring = false;
    }
  }

  /** What deltas do, as far as they are at hand and have room in one call. */
  async #measure(
    deltas: readonly ScoredDelta[],
  ): Promise<readonly { readonly author: PeerId; readonly effect: number }[]> {
    const { engine, store } = this.#components;
    const blobs = new Map<Cid, Uint8Array>();
    let left = scoredBytesMax;
    for (const { blob } of deltas) {
      const bytes = left > 0 ? await store.getBlob(blob) : undefined;
      if (bytes) blobs.set(blob, bytes);
      left -= bytes?.length ?? 0;
    }
    const known = deltas.filter(({ blob }) => blobs.has(blob));
    if (known.length === 0) return [];
    const effects = await engine.scoreDeltas(
      known.map(({ author, base, blob, norm, height }) => ({ author, base, blob, norm, height })),
      blobs,
    );
    return effects?.map((effect, index) => ({ author: known[index]?.author as PeerId, effect })) ?? [];
  }
}
