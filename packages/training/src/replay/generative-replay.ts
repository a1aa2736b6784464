/**
 * Generative replay (Shin et al. 2017; Sun et al. 2019, LAMOL) keeps what absent peers taught. Before each round the peer
 * names them. The shared model of the last round of the latest one becomes the teacher, and is frozen. Between two
 * steps, within a share of the time, the teacher fills a buffer for each; the sample source takes from these in turns.
 */

import { createRandom, peerSeedsOf } from '@murmuration/base';
import type { RunData } from '@murmuration/datasets';
import type { Head } from '@murmuration/delta';
import { classesOf } from '@murmuration/graph';
import type { Checkpoint } from '@murmuration/models';
import { Tags } from '@murmuration/recipe/ingredients';
import { stopTokensOf } from '@murmuration/tokenizer';
import type { OpenedRun } from '../open-run.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { Absence, ReplayRule } from '../steps/absence.ts';
import type { TrainingInit } from '../training-init.ts';
import type { TrainingTrouble } from '../trouble.ts';
import type { LanguageModel } from '../writer/language-model.ts';
import { createRememberingModel, type RememberingModelInit } from '../writer/remembering-model.ts';
import { checkpointAt, storageWithin } from '../writer/writer-copy.ts';
import { balancedAt } from './balanced-order.ts';
import { loadBuffers, type ReplayBuffer, saveBuffers } from './buffers.ts';
import { drawing, drawnMax, enoughSamples } from './defaults.ts';
import { type Drawer, drawBodies, knowsTag } from './draw.ts';
import { DrawingBudget, type Purpose } from './drawing-budget.ts';
import { RecentRounds, type Snapshot } from './recent-rounds.ts';
import { type DrawnSamples, type DrawnSource, withGenerativeReplay } from './replayed-text.ts';

interface ReplayComponents {
  readonly schedule: Pick<Schedule, 'timeUse'>;
  now?(): number;
  tell(trouble: TrainingTrouble): void;
}

interface Teacher {
  readonly round: number;
  readonly checkpoint: Checkpoint;
  readonly storage: RememberingModelInit;
  model?: LanguageModel;
  /** The texts under way. */
  work?: AsyncGenerator<void> | undefined;
}

const isOpen = ({ isClosed, draws }: ReplayBuffer): boolean => !isClosed && draws < drawnMax.samples;
const keyOf = ({ peer, tokens }: Pick<ReplayBuffer, 'peer' | 'tokens'>): string => `${peer} ${tokens}`;
const isFilled = ({ bodies }: ReplayBuffer): boolean => bodies.length > 0;

export class GenerativeReplay implements DrawnSamples {
  /** The peer's own, with tags and drawn samples. */
  readonly data: RunData;
  allowsTag = false;
  readonly #init: TrainingInit;
  readonly #opened: OpenedRun;
  readonly #rule: ReplayRule;
  readonly #components: ReplayComponents;
  readonly #drawer: Omit<Drawer, 'model'>;
  #buffers: readonly ReplayBuffer[];
  #teacher: Teacher | undefined;
  readonly #recent = new RecentRounds();
  /** For each buffer, its turns since the last change, over the root of its tokens. */
  readonly #turns = new Map<ReplayBuffer, number>();
  #allTokens = 0;
  #allowsUntagged = false;
  readonly #budget = new DrawingBudget();
  readonly #told = { peers: 0, problem: '', draws: 0 };

  constructor(init: TrainingInit, opened: OpenedRun, rule: ReplayRule, components: ReplayComponents) {
    const { tokenizer, runModel, data } = opened;
    const ignored = classesOf(runModel.model)?.ignore;
    const context = data.sampleShapes?.tokens?.[0] as number;
    const tags = new Tags(tokenizer, (self) => peerSeedsOf({ ...init, self }).samples, ignored !== undefined);
    const { draws: seed } = peerSeedsOf(init);
    this.#init = init;
    this.#opened = opened;
    this.#rule = rule;
    this.#components = components;
    this.#buffers = loadBuffers(init);
    const stops = tags.frame ? stopTokensOf(tokenizer, [{ role: 'user', content: 'a' }]) : [];
    const random = createRandom(`${seed}/draws ${this.#draws}`);
    this.#drawer = { tokenizer, tags, stops, context, random };
    this.data = withGenerativeReplay(data, this, { ...init, ...this.#drawer, rule, ignored, seed });
  }

  note(
    { peers, tokens: allTokens, allowsTag, allowsUntagged }: Absence,
    { parameters, position }: Head,
  ): void {
    const now = parameters instanceof Float32Array ? { round: position.height, parameters } : undefined;
    const replays = this.#rule.replayShare > 0;
    if (now && replays && (allowsUntagged || this.#rule.hasChosen)) this.#recent.add(now);
    const before = Map.groupBy(
      this.#buffers.filter(({ isUntagged }) => allowsUntagged || !isUntagged),
      keyOf,
    );
    const absent = peers
      .filter((each) => replays && (each.isGone || before.has(keyOf(each))))
      .sort((a, b) => b.tokens - a.tokens)
      .slice(0, drawnMax.peers);
    const forms = this.#drawer.tags.frame ? (['chat', 'text'] as const) : (['text'] as const);
    this.#allTokens = allTokens;
    this.allowsTag = allowsTag;
    this.#allowsUntagged = allowsUntagged;
    const filled = this.#buffers.filter(isFilled);
    this.#buffers = absent.flatMap(
      ({ peer, tokens }) =>
        before.get(keyOf({ peer, tokens })) ??
        forms.map((form) => ({ peer, form, tokens, bodies: [], round: -1, draws: 0, used: 0 })),
    );
    if (filled.some((each) => !this.#buffers.includes(each))) this.#write();
    if (!this.#buffers.some(isOpen)) this.#replaceTeacher(undefined);
    else if (!this.#teacher || absent.some((each) => !before.has(keyOf(each))))
      this.#replaceTeacher(
        this.#freeze(this.#recent.at(Math.max(...absent.map(({ round }) => round))) ?? now),
      );
  }

  async prepare(): Promise<number> {
    await this.#drawInTime().catch((error: Error) => {
      this.#warn(error.message);
      this.#replaceTeacher(undefined);
    });
    const peers = new Map(this.#buffers.filter(isFilled).map(({ peer, tokens }) => [peer, tokens]));
    if (peers.size !== this.#told.peers)
      this.#components.tell({ kind: 'generative-replay', count: peers.size });
    this.#told.peers = peers.size;
    const absent = peers.values().reduce((sum, tokens) => sum + tokens, 0);
    return absent / Math.max(1, this.#allTokens - absent);
  }

  pick(): DrawnSource {
    const filled = this.#buffers.filter(isFilled);
    if (!filled.every((each) => this.#turns.has(each))) {
      this.#turns.clear();
      for (const each of filled) this.#turns.set(each, 0);
    }
    const turnsOf = (each: ReplayBuffer): number => this.#turns.get(each) ?? 0;
    const buffer = filled.reduce((a, b) => (turnsOf(b) < turnsOf(a) ? b : a));
    this.#turns.set(buffer, turnsOf(buffer) + 1 / Math.sqrt(buffer.tokens));
    const { peer, form, bodies, isUntagged } = buffer;
    const frame = form === 'chat' && this.#drawer.tags.frame;
    const at = (turn: number): Uint32Array =>
      frame ? balancedAt(bodies, frame, turn) : (bodies[turn % bodies.length] as Uint32Array);
    return { peer: isUntagged ? undefined : peer, form, next: () => [...at(buffer.used++)] };
  }

  /** After a failure, a restarted peer draws again. */
  save(): void {
    if (this.#draws + this.#told.draws > 0) this.#write();
  }

  #write(): void {
    this.#told.draws = this.#draws;
    try {
      saveBuffers(this.#init, this.#buffers);
    } catch (error) {
      this.#warn((error as Error).message);
    }
  }

  get #draws(): number {
    return this.#buffers.reduce((sum, { draws }) => sum + draws, 0);
  }

  #warn(problem: string): void {
    if (problem !== this.#told.problem)
      this.#components.tell({ kind: 'generative-replay', count: this.#told.peers, problem });
    this.#told.problem = problem;
  }

  /** There is no snapshot of parameters that lie in files. */
  #freeze(snapshot: Snapshot | undefined): Teacher | undefined {
    const shape = snapshot !== undefined && checkpointAt(this.#opened, snapshot.parameters);
    const storage = shape && storageWithin(shape, this.#init);
    if (storage)
      return {
        round: snapshot.round,
        storage,
        checkpoint: checkpointAt(this.#opened, snapshot.parameters.slice()) as Checkpoint,
      };
    if (this.#rule.hasChosen || this.#allowsUntagged)
      this.#warn(
        shape === undefined
          ? 'this model has no KV cache'
          : 'a second copy of the model does not fit in memory',
      );
    return undefined;
  }

  #replaceTeacher(teacher: Teacher | undefined): void {
    void this.#teacher?.model?.close().catch(() => undefined);
    this.#teacher = teacher;
  }

  get #purpose(): Purpose {
    return this.#buffers.some((each) => isOpen(each) && each.draws === 0) ? 'first' : 'later';
  }

  async #drawInTime(): Promise<void> {
    this.#budget.earn(this.#components.schedule.timeUse().trainingSeconds);
    while (this.#teacher && this.#budget.allows(this.#purpose)) {
      const teacher = this.#teacher;
      const work = teacher.work ?? this.#fill(teacher);
      teacher.work = work;
      const { done } = await this.#budget.spend(this.#purpose, () => work.next(), this.#components.now);
      if (!done) continue;
      teacher.work = undefined;
      return;
    }
  }

  /** Decides whether a new teacher adds to a buffer, and how. */
  async #probe(buffer: ReplayBuffer, drawer: Drawer, round: number): Promise<void> {
    const { peer, form, bodies, isUntagged = false } = buffer;
    buffer.isClosed = (form === 'chat' || isUntagged) && bodies.length >= enoughSamples;
    if (buffer.isClosed) return;
    if (!isUntagged && !(await knowsTag(drawer, peer, form))) {
      buffer.isUntagged = this.#allowsUntagged && form === 'text' && !isFilled(buffer);
      buffer.isClosed = !buffer.isUntagged;
    }
    buffer.round = round;
  }

  /** Until no buffer is short of new samples. */
  async *#fill(teacher: Teacher): AsyncGenerator<void> {
    teacher.model ??= await createRememberingModel(teacher.checkpoint, teacher.storage);
    const drawer = { ...this.#drawer, model: teacher.model };
    for (const buffer of this.#buffers.filter((each) => isOpen(each) && each.round !== teacher.round)) {
      await this.#probe(buffer, drawer, teacher.round);
      yield;
    }
    for (;;) {
      const [buffer] = this.#buffers
        .filter((each) => isOpen(each) && each.draws < each.used + drawnMax.unused)
        .sort((a, b) => a.draws - b.draws);
      if (!buffer) return;
      const bodies = yield* drawBodies(drawer, buffer);
      buffer.draws += drawing.lines;
      buffer.bodies.push(...bodies);
      if (this.#draws > 1.25 * this.#told.draws) this.save();
    }
  }
}
