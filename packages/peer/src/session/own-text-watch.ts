/**
 * Measures recitation and generated answers on a peer's text, and stops a peer that must not memorize once the model
 * recites. A peer with differential privacy has no such watch: their cost, and a stop, would depend on its data.
 */
import type { Cid, EngineError } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import type { EngineState, FullEngine, OwnText } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { finalAnswers, recitationSamples } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';
import type { Outcome } from '../outcome.ts';
import { trainsWith } from '../peer-config.ts';
import type { EngineScope } from '../running/engine-attachment.ts';

const setting = 'own-text';

type Figures = Pick<Outcome, 'answers' | 'recitation'>;

interface Saved {
  /** The size of the text, which stays when files are moved or restored. */
  readonly bytes: number;
  readonly runId: Cid;
  readonly figures: Figures;
  /** Trained on since the last check. */
  readonly samples: number;
  /** The round that was measured as the final one. */
  readonly finalRound?: number;
  /** The round in which recitation was found. */
  readonly recitedIn?: number | undefined;
}

type OwnTextInit = Pick<EngineScope, 'run' | 'runId' | 'config'>;

interface OwnTextComponents {
  readonly engine: OwnText & Pick<FullEngine, 'discardUnsent'>;
  readonly store: Pick<Store, 'getSetting' | 'putSetting'>;
  /** Whether this peer must not train, because the model recites its text. */
  onReciting?(isStopped: boolean): void;
}

export class OwnTextWatch {
  readonly #init: OwnTextInit;
  readonly #components: OwnTextComponents;
  readonly #everySamples: number;
  #saved: Saved;

  constructor(
    init: OwnTextInit,
    { bytes, training }: NonNullable<EngineState['documents']>,
    components: OwnTextComponents,
  ) {
    const { run, runId } = init;
    const { min, max } = recitationSamples;
    this.#init = init;
    this.#components = components;
    this.#everySamples = Math.min(max, Math.max(min, training?.samples ?? 0));
    const saved = getJson<Saved>(components.store, setting);
    const round = saved?.recitedIn ?? saved?.figures.recitation?.round ?? 0;
    const isRolledBack = saved?.runId !== runId && round > genesisHeightOf(run);
    // Changed data may still contain what was recited, so they are checked after the next round.
    const samples = saved?.recitedIn === undefined ? (saved?.samples ?? 0) : max;
    this.#saved =
      saved?.bytes === bytes && !isRolledBack ? { ...saved, runId } : { bytes, runId, figures: {}, samples };
  }

  get isStopped(): boolean {
    return this.#init.config.memorize === false && this.#saved.recitedIn !== undefined;
  }

  /** Whether it has stopped, and has not measured the model as a final one since. */
  get owesFinal(): boolean {
    const { finalRound = 0, recitedIn = 0 } = this.#saved;
    return this.isStopped && finalRound < recitedIn;
  }

  get figures(): Figures {
    const { figures } = this.#saved;
    const { recitation } = figures;
    return recitation && this.isStopped
      ? { ...figures, recitation: { ...recitation, hasStopped: true } }
      : figures;
  }

  noteSteps(steps: number): void {
    const { batch, inner } = this.#init.run;
    this.#save({ samples: this.#saved.samples + steps * batch * inner.accumulate });
  }

  /** Of a peer that must not memorize. */
  get isCheckDue(): boolean {
    return (
      this.#init.config.memorize === false && this.#saved.samples >= this.#everySamples && !this.isStopped
    );
  }

  /** The engine stands at this round until the promise resolves. A peer that may memorize measures only if it `isOccasion`. */
  async settled(round: number, isOccasion: boolean): Promise<void> {
    if (this.#init.config.memorize === false ? this.isCheckDue : isOccasion) await this.#check(round, true);
  }

  /** Checks the steps that no delta has yet. If they make the model recite, they never leave. */
  async checkUnsent(round: number): Promise<void> {
    await this.#check(round, true, 'local');
    if (this.isStopped) await this.#components.engine.discardUnsent();
  }

  /** A late delta that makes one more round is not worth a second measurement. */
  async measureFinal(round: number, isCurrent: () => boolean): Promise<void> {
    const isMeasured = round <= (this.#saved.finalRound ?? -1) + 1 && !this.owesFinal;
    if (isMeasured || !isCurrent()) return;
    if (round !== this.#saved.recitedIn) await this.#check(round, false);
    if (!isCurrent()) return;
    const answers = await this.#components.engine
      .evaluateAnswers(finalAnswers)
      .catch(({ code }: EngineError) => (code === 'closed' ? code : undefined));
    // The peer has stopped meanwhile, and its store may be closed.
    if (answers === 'closed') return;
    this.#save({
      finalRound: round,
      figures: { ...this.#saved.figures, ...(answers && { answers: { ...answers, round } }) },
    });
  }

  /** A check that fails stays due. */
  async #check(round: number, isBrief: boolean, parameters: 'common' | 'local' = 'common'): Promise<void> {
    const { engine, onReciting } = this.#components;
    const found = await engine
      .evaluateRecitation({ isBrief, parameters, withWithheld: isBrief })
      .catch(() => undefined);
    if (!found) return;
    this.#save({
      samples: 0,
      figures: { ...this.#saved.figures, recitation: { ...found, round } },
      ...(!this.isStopped && { recitedIn: found.isReciting ? round : undefined }),
    });
    onReciting?.(this.isStopped);
  }

  #save(change: Partial<Saved>): void {
    this.#saved = { ...this.#saved, ...change };
    putJson(this.#components.store, setting, this.#saved);
  }
}

/** For a peer that fine-tunes on text, or whose owner has made a choice about memorizing. */
export function watchOwnText(
  init: OwnTextInit,
  { documents }: Pick<EngineState, 'documents'>,
  components: OwnTextComponents,
): OwnTextWatch | undefined {
  const { run, config } = init;
  if (!documents || !trainsWith(config) || config.privacy) return undefined;
  if (!run.fineTuning && config.memorize === undefined) return undefined;
  const watch = new OwnTextWatch(init, documents, components);
  components.onReciting?.(watch.isStopped);
  return watch;
}
