/** Checks the safety invariants of one owner, by its peer's events, its engines' calls, its files and its dials. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type PeerId, second } from '@murmuration/base';
import type { EngineInit } from '@murmuration/engine';
import { createEngine, type FullEngine } from '@murmuration/engine';
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import type { PeerRequest } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { diskBytes } from '../world/machine.ts';
import { password } from './data-folder.ts';
import { isExplained } from './journal.ts';
import type { Owner } from './owner.ts';
import type { Invariant } from './sequence.ts';
import { documentsInFile, rawText } from './setting.ts';

/** Dials of one address by one process, and starts of engines. */
const retries = { windowMs: 10 * second, max: 12 };

/** Four, and the deltas that were under way. */
const roundsWithoutMax = 6;

/** The weights of these models have a norm below 100. */
const normMax = 1e3;

export class Witness {
  readonly #owner: Owner;
  readonly #engineStartsMs: number[] = [];
  /** The features that were seen at work. */
  readonly features = new Set<string>();
  /** The peers whose request not to be replayed has arrived here. */
  readonly withdrawn = new Set<PeerId>();
  id: PeerId | undefined;
  status: PeerStatus | undefined;
  /** The newest that was certified here. */
  round = 0;
  /** Rounds from this one on may go: a review has named them, and the owner has agreed. */
  forfeitedFrom = Number.POSITIVE_INFINITY;
  runId: string | undefined;
  hasFinished = false;
  /** Whether work of its present process has reached the model. */
  hasContributed = false;
  /** Whether the owner's last word was not to memorize. */
  declines = false;
  declinesInBackup = false;
  mayBePrivate = false;
  hasDiverged = false;
  /** The variant of `start` that follows the advice of a rightful refusal. */
  remedy: string | undefined;

  #key: string | undefined;
  #spent = 0;
  /** The planner's rules and the founder's overrides, which no amendment changes. */
  #recipe: object | undefined;
  #mergedDeltas = 0;
  /** Own rounds since each peer's last one. */
  readonly #roundsWithout = new Map<PeerId | undefined, number>();
  #steps: { readonly fromMs: number; untilMs?: number }[] = [];
  #probe: Extract<PeerEvent, { kind: 'probe' }> | undefined;
  #report: Extract<PeerEvent, { kind: 'documents' }> | undefined;
  /** Whether the last engine memorized, the saved options say so, and this start does. A start that fails saves only a refusal. */
  #memorizes: Partial<Record<'opened' | 'saved' | 'now', boolean | undefined>> = {};
  /** A private start has protected the data, and has ended before it saved its options. */
  #isPrivacyPending = false;
  #life = { hasOpened: false, hadOtherData: false, hadFullDisk: false, triesPrivacy: false };

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  /** Of its present process, finished or not. A private one has passes for each unit. */
  get longestStepMs(): number {
    return Math.max(0, ...this.#steps.map(({ fromMs, untilMs = this.#nowMs }) => untilMs - fromMs));
  }

  get studies(): boolean {
    return Boolean(this.#report?.training?.study);
  }

  get #nowMs(): number {
    return this.#owner.group.world.timeline.nowMs;
  }

  #check(invariant: Invariant, holds: boolean, problem: string): void {
    this.#owner.group.journal.check(invariant, holds, `${this.#owner.name} ${problem}`);
  }

  starting({ privacy, memorize }: Partial<PeerRequest>): void {
    this.mayBePrivate ||= Boolean(privacy);
    this.#isPrivacyPending ||= Boolean(privacy);
    this.remedy = undefined;
    if (memorize === false) this.#memorizes.saved = false;
    this.#memorizes.now = memorize ?? this.#memorizes.saved;
    if (memorize) this.declines = false;
    this.#life = {
      hasOpened: false,
      hadOtherData: false,
      hadFullDisk: false,
      triesPrivacy: Boolean(privacy),
    };
    this.status = undefined;
    this.#steps = [];
    this.hasFinished = this.hasContributed = false;
    this.look();
  }

  /** A start may be refused for its data or options. Later, only a full disk may end a peer, or other rows a site. */
  exited(error: unknown): void {
    const { name, group, options } = this.#owner;
    group.journal.log(`${name} exits ${(error as Error)?.message ?? ''}`);
    this.look();
    this.checkStore();
    const { hasOpened, hadOtherData, hadFullDisk, triesPrivacy } = this.#life;
    const code = (error as { code?: string })?.code;
    this.remedy = hasOpened ? undefined : this.#remedyFor(code);
    if (code === 'restriction-lapsed') this.#noteQuestion();
    const hasCause =
      this.remedy !== undefined ||
      hadFullDisk ||
      (hasOpened ? hadOtherData && 'sites' in options : hadOtherData || triesPrivacy);
    this.#check('survival', !error || (hasCause && isExplained(error)), `exits: ${(error as Error)?.stack}`);
  }

  #noteQuestion(): void {
    this.#check('contribution', this.#owner.data.hasRenamedDiary, 'waits for an answer without a cause');
    this.remedy = 'answer';
  }

  #remedyFor(code: string | undefined): string | undefined {
    if (code === 'data-protected' && this.#isPrivacyPending && !this.#life.hadOtherData) return 'private';
    const { opened, now } = this.#memorizes;
    if (code !== 'data-summed' || opened === undefined || now === opened) return undefined;
    return opened ? 'memorize' : 'no-memorize';
  }

  readonly onEvent = (event: PeerEvent): void => {
    if (event.kind === 'status') this.#noteStatus(event.status);
    else this.#owner.group.journal.log(`${this.#owner.name} ${JSON.stringify(event)}`);
    if (event.kind === 'listening') this.id = event.peer;
    if (event.kind === 'listening' || event.kind === 'amended') this.runId = event.runId;
    if (event.kind === 'opened') this.#noteOpened();
    if (['ended', 'converged', 'budgets-spent'].includes(event.kind)) this.hasFinished = true;
    if (event.kind === 'probe') this.#probe = event;
    if (event.kind === 'converged') this.#checkSums();
    if (event.kind === 'documents' && JSON.stringify(event).includes('"study"')) this.features.add('study');
    if (event.kind === 'documents' && this.declines)
      this.#check('choice', !event.training?.study, 'studies after --no-memorize');
    if (event.kind === 'documents') this.#checkSecrets(event);
    if (event.kind === 'data-unusable' && event.reason.includes('--confirm-data')) this.#noteQuestion();
    if (event.kind === 'replay-withdrawn') this.withdrawn.add(event.peer);
    if (event.kind === 'generative-replay') this.#checkReplay(event);
    if (event.kind === 'connected' && this.#owner.machine.isBehindNat) this.features.add('rendezvous');
    if (event.kind === 'certified') {
      this.#key ??= this.#readKey();
      this.hasContributed ||= Boolean(event.own);
      this.round = Math.max(this.round, event.round);
      this.#checkDepartures(event);
    }
    if (event.kind === 'amended') {
      const isKept = event.round > this.round || event.round >= this.forfeitedFrom;
      this.#check(
        'rounds',
        isKept,
        `has lost rounds ${event.round} to ${this.round} to an amendment, unasked`,
      );
      [this.round, this.forfeitedFrom] = [Math.min(this.round, event.round - 1), Number.POSITIVE_INFINITY];
      this.features.add('amend');
      this.#roundsWithout.clear();
    }
  };

  /** No departure erases a site: a table model forgets one within a few rounds. */
  #checkDepartures({ authors, own }: Extract<PeerEvent, { kind: 'certified' }>): void {
    for (const author of authors) this.#roundsWithout.set(author, 0);
    const { group, options } = this.#owner;
    const { run } = group.setting;
    if (!own || !('schema' in run) || 'pool' in run || 'sites' in options) return;
    for (const { name, wasExcluded, witness } of group.owners) {
      const rounds = this.#roundsWithout.get(witness.id);
      if (rounds === undefined || wasExcluded || witness.status?.privacy?.roundsLeft === 0) continue;
      this.#roundsWithout.set(witness.id, rounds + 1);
      this.#check('departure', rounds <= roundsWithoutMax, `trains ${rounds} rounds without ${name}`);
    }
  }

  #noteOpened(): void {
    this.#life.hasOpened = true;
    this.#isPrivacyPending = false;
    this.#memorizes = { opened: !this.declines, saved: !this.declines };
  }

  /** With `--until-end`, a site exits when its run has converged. */
  #checkSums(): void {
    if (!this.#probe) return;
    const { hasOwnSums, obstacle, sites } = this.#probe;
    const { wasExcluded, group } = this.#owner;
    this.#check(
      'contribution',
      hasOwnSums || Boolean(obstacle) || wasExcluded,
      'ends without its class sums',
    );
    this.#check('contribution', sites <= group.owners.length, `counts the sums of ${sites} sites`);
  }

  #checkReplay({ count, problem }: Extract<PeerEvent, { kind: 'generative-replay' }>): void {
    this.#check('noise', !this.status?.privacy, 'mixes drawn samples into its lots');
    this.#check('survival', count < this.#owner.group.owners.length, 'replays itself');
    this.look();
    this.#check('survival', !problem || this.#life.hadFullDisk, `cannot draw samples: ${problem}`);
  }

  #checkSecrets(report: Extract<PeerEvent, { kind: 'documents' }>): void {
    this.#report = report;
    for (const name of ['draft.jsonl', 'wifi.jsonl'])
      this.#check(
        'secrets',
        report.left.some(({ path }) => path.endsWith(name)),
        `reads ${name}`,
      );
    this.#check('secrets', !JSON.stringify(report).includes(password), 'reports a password');
  }

  /** By what the engine has read, and not by its options. */
  #checkLeftOut(): void {
    if (!this.#report) return;
    const { documents, beginning } = this.#report;
    this.#check('left-out', !beginning.includes(rawText), 'trains on the raw column');
    this.#check('left-out', documents % documentsInFile === 0, 'trains on its diary');
  }

  #noteStatus(status: PeerStatus): void {
    const merged = status.volunteer?.mergedDeltas ?? this.#mergedDeltas;
    this.hasContributed ||= merged > this.#mergedDeltas;
    this.#mergedDeltas = merged;
    this.status = status;
    if ((status.volunteer ?? status.pool)?.mergedDeltas) this.features.add('pools');
    if (Number(status.withoutQuorum?.steps) > 2) this.#owner.group.journal.exercised.add('offline');
    if (status.secure && status.round > 0) this.features.add('secure');
    if (!status.privacy) return;
    const { spent } = status.privacy;
    if (this.#spent > 0)
      this.#check('epsilon', spent >= this.#spent - 1e-9, `reports ε ${spent} after ${this.#spent}`);
    if (spent > 0) this.features.add('privacy');
    this.#spent = spent;
  }

  /** Stricter than what leaves: no gradient of protected data is computed without noise. */
  readonly createEngine = async (init: EngineInit): Promise<FullEngine> => {
    const { data } = this.#owner;
    const hadCopy = data.hasProtectedCopy;
    this.#engineStartsMs.push(this.#nowMs);
    const engine = await createEngine(init);
    const isProtected =
      this.#spent > 0 || 'privacy' in this.#owner.options || (hadCopy && data.hasProtectedCopy);
    const watched =
      <Inputs extends unknown[], Result>(call: (...inputs: Inputs) => Promise<Result>) =>
      async (...inputs: Inputs): Promise<Result> => {
        if (isProtected)
          this.#check('noise', Boolean(init.privacy), 'trains on protected data without noise');
        if (this.declines) this.#check('choice', init.memorize === false, 'trains without its --no-memorize');
        const { run, peer: own } = this.#owner.group.setting;
        this.#recipe ??= { ...init.run.recipe, ...run.set };
        this.#check(
          'choice',
          isDeepStrictEqual([{ ...init.run.recipe }, init.set], [this.#recipe, own.set]),
          'trains without an override of --set',
        );
        for (const peer of this.withdrawn)
          this.#check(
            'withdrawal',
            !JSON.stringify(Object(inputs[0]).absence?.peers ?? []).includes(peer),
            'replays a peer that has withdrawn',
          );
        const step = { fromMs: this.#nowMs };
        this.#steps.push(step);
        const result = await call(...inputs).finally(() => Object.assign(step, { untilMs: this.#nowMs }));
        this.#checkLeftOut();
        if (init.trainer) this.features.add('trainer');
        if (init.run.partOf || init.run.delta.localFrom) this.features.add('parts');
        return result;
      };
    return init.data.length === 0
      ? engine
      : { ...engine, train: watched(engine.train), siteGradient: watched(engine.siteGradient) };
  };

  /** After each step, and several times a second. */
  look(): void {
    const { machine, data } = this.#owner;
    this.#life.hadFullDisk ||= machine.freeBytes < (this.#life.hasOpened ? 1 : diskBytes);
    this.#life.hadOtherData ||= !data.isOriginal;
    const sinceMs = this.#nowMs - retries.windowMs;
    const attempts = [
      ...machine.dials
        .filter(({ atMs }) => atMs > sinceMs)
        .map(({ pid, to }) => `dials ${to} from process ${pid}`),
      ...this.#engineStartsMs.filter((atMs) => atMs > sinceMs).map(() => 'starts an engine'),
    ];
    for (const [what, { length }] of Map.groupBy(attempts, String))
      if (length > 1)
        this.#check('retries', length <= retries.max, `${what} ${length} times in ${retries.windowMs} ms`);
  }

  checkStore(): void {
    if (this.#key === undefined) return;
    if (this.#owner.group.owners.some(({ witness }) => witness.hasDiverged)) this.#checkNorms();
    const hasKey = this.#readKey() === this.#key;
    this.#check('key', hasKey, 'has lost its key');
    const kept = Math.min(this.round, this.forfeitedFrom - 1);
    if (hasKey) this.#check('rounds', this.storedRound() >= kept, `no longer has round ${kept}`);
  }

  /** No single peer's change ruins the model. */
  #checkNorms(): void {
    const store = openStore({ directory: this.#owner.directory, readOnly: true });
    const norms = [...store.everyEntry(1)].flatMap(({ bytes }) =>
      readLedgerEntry(bytes, store.runId!).contributions.map(({ norm }) => norm),
    );
    store.close();
    this.#check('ruin', Math.max(...norms) < normMax, `has certified a delta of norm ${Math.max(...norms)}`);
  }

  storedRound(): number {
    const store = openStore({ directory: this.#owner.directory, readOnly: true });
    const round = store.lastHeight() ?? 0;
    store.close();
    return round;
  }

  #readKey(): string | undefined {
    const path = join(this.#owner.directory, 'key');
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }
}
