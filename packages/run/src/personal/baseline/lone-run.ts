/**
 * A run of one peer, without ledger or network. Recipes tune the inner optimizer together with compression and the outer
 * step, so plain inner steps would be another recipe. Its heights count the peer's rounds.
 */
import { cidOfDigest, EngineError, encodeCbor, type RunConfig, sha256 } from '@murmuration/base';
import type { EngineState, FullEngine } from '@murmuration/engine';
import { executionOf, normHistory } from '@murmuration/protocol';
import type { TrainedRound } from './alone-file.ts';
import type { OwnWork } from './own-work.ts';

interface LoneRunInit {
  readonly run: RunConfig;
  readonly allowsTag: boolean;
  readonly state: EngineState;
  /** The rounds up to the engine's head. */
  readonly done: readonly TrainedRound[];
}

interface LoneRunComponents {
  readonly engine: FullEngine;
  readonly signal: AbortSignal;
  /** Called before the round is applied, so no checkpoint has a round that was not noted. */
  note(round: TrainedRound): void;
}

export class LoneRun {
  /** Which of the engine's parameters are the model. Sites make plain steps, which their deltas only follow. */
  readonly parameters: 'common' | 'local';
  readonly #init: LoneRunInit;
  readonly #components: LoneRunComponents;
  #state: Pick<EngineState, 'head' | 'step' | 'sent'>;
  #recent: readonly TrainedRound[];

  constructor(init: LoneRunInit, components: LoneRunComponents) {
    this.parameters = init.run.sites ? 'local' : 'common';
    this.#init = init;
    this.#components = components;
    this.#state = init.state;
    this.#recent = init.done.slice(-normHistory);
  }

  /** Makes a round, or the rest of it, unless it is aborted. Throws `EngineError` `not-finite`. */
  async repeat(work: OwnWork): Promise<void> {
    const { run } = this.#init;
    const { engine, signal, note } = this.#components;
    const { head, sent } = this.#state;
    const steps = (this.#recent.at(-1)?.steps ?? 0) + work.steps;
    await this.#trainUntil(steps, work);
    if (signal.aborted) return;
    const deltas = sent.length > 0 || run.sites ? sent : await this.#encode();
    // A lone peer certifies its delta within about one step.
    if (run.round.overlapSteps > 0 && !run.sites) await this.#trainUntil(steps + 1, work);
    if (signal.aborted) return;
    const context = {
      run,
      members: [work.contribution.author],
      lately: new Set([work.contribution.author]),
      norms: this.#recent.flatMap(({ norm }) => norm || []),
      ...(run.aggregation.weights === 'samples' && { samples: [] }),
    };
    const contributions = deltas.map(({ base, blob, norm }) => ({ ...work.contribution, base, blob, norm }));
    const execution = executionOf(context, head.block, head.height + 1, contributions);
    const block = cidOfDigest(sha256(encodeCbor(execution.height)));
    const trained = { round: work.round, steps, norm: deltas[0]?.norm ?? 0 };
    note(trained);
    await engine.apply(block, execution, new Map(deltas.map(({ blob, bytes }) => [blob, bytes])), []);
    await engine.settle(block);
    this.#recent = [...this.#recent, trained].slice(-normHistory);
    this.#state = { ...this.#state, head: { block, height: execution.height }, sent: [] };
  }

  async #trainUntil(due: number, { round, schedule }: OwnWork): Promise<void> {
    const { engine, signal } = this.#components;
    if (due <= this.#state.step || signal.aborted) return;
    const absence = { peers: [], tokens: 0, allowsTag: this.#init.allowsTag, allowsUntagged: false };
    const { step } = await engine.train({ steps: due - this.#state.step, ...schedule, absence });
    this.#state = { ...this.#state, step };
    if (step >= due || signal.aborted) return;
    throw new EngineError(
      `Cannot train the baseline: its loss is not finite in round ${round}. Check the data with \`murmur data show\`.`,
      { code: 'not-finite', round },
    );
  }

  /** Steps that change nothing give no delta. */
  async #encode(): Promise<EngineState['sent']> {
    const { block, height } = this.#state.head;
    try {
      return [await this.#components.engine.encode({ base: block, baseHeight: height })];
    } catch (error) {
      if ((error as EngineError).code === 'nothing-to-encode') return [];
      throw error;
    }
  }
}
