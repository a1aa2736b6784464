/**
 * An honest but forgetful owner, who runs commands, and an accountant, who knows which people each file is about and adds up
 * the steps of all deltas that left. The accountant takes only sampling rate and noise from the peer's books.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { textModel } from '@murmuration/peer';
import { type NoisySteps, pldEpsilonOf } from '@murmuration/privacy';
import { backUp, found, restore, statusOf } from '@murmuration/run';
import { seed } from '../seed.ts';
import { inWorld } from '../world/world.ts';
import type { Command, PeerName, Start } from './commands.ts';
import { type Life, Machine } from './machine.ts';

const delta = 1e-5;
const people = 80;

/** What the owner has told a data directory. */
interface Told {
  readonly epsilon?: number | undefined;
  readonly data?: Start['data'];
  /** The data for which `--privacy none` was given. */
  readonly waived?: Start['data'];
  /** Of its last delta, which a restart may send again. */
  readonly last?: string;
  readonly wasNoiseless?: boolean;
}

class Owner {
  readonly #folder = mkdtempSync(join(tmpdir(), 'murmuration-commands-'));
  #machine = new Machine(join(this.#folder, 'home'));
  #told = new Map<PeerName, Told>();
  #backup: Told | undefined;
  #version = { cohort: 0, export: 0, edit: 0 };
  /** What has left of the present people. */
  #left: NoisySteps[] = [];
  #phase: Omit<NoisySteps, 'steps'> | undefined;
  /** The last ε that `murmur status` showed for them. */
  #shown = 0;
  #hasNewCohort = false;
  /** Whether a private start on this machine has seen the path; the files as they are. */
  #seen = { path: false, files: false };
  /** What each start did, in words. */
  readonly outcomes: string[] = [];

  constructor() {
    writeFileSync(this.#path('public'), this.#table('Published note'));
    this.#writeRecords();
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async perform(command: Command): Promise<void> {
    switch (command.kind) {
      case 'start':
        return this.#start(command);
      case 'service':
        return this.#service(command.peer);
      case 'cohort':
        [this.#left, this.#shown, this.#hasNewCohort] = [[], 0, true];
        return this.#change(command.kind);
      case 'edit':
      case 'export':
        return this.#change(command.kind);
      case 'backup':
        rmSync(this.#path('backup'), { force: true });
        await backUp({ directory: await this.#store('first'), file: this.#path('backup') });
        this.#backup = this.#told.get('first');
        return;
      case 'restore':
      case 'elsewhere':
        return this.#restore(command.kind === 'elsewhere');
    }
  }

  #path(name: string): string {
    return join(this.#folder, name === 'public' ? 'public.jsonl' : name);
  }

  #table(prefix: string, edited = 0): string {
    const textOf = (row: number): string =>
      `${prefix} ${row}: seen on day ${(row * 7) % 31}${row < edited ? ', and again' : ''}.`;
    return Array.from({ length: people }, (_, row) => `${JSON.stringify({ text: textOf(row) })}\n`).join('');
  }

  #writeRecords(): void {
    const { cohort, export: exported, edit } = this.#version;
    mkdirSync(this.#path('records'), { recursive: true });
    const table = this.#table(`Export ${exported}, patient ${cohort} -`, edit);
    writeFileSync(join(this.#path('records'), 'visits.jsonl'), table);
  }

  #change(kind: 'edit' | 'export' | 'cohort'): void {
    this.#version[kind] += 1;
    this.#seen.files = false;
    this.#writeRecords();
  }

  async #store(peer: PeerName): Promise<string> {
    const directory = join(this.#machine.home, peer);
    if (this.#told.has(peer)) return directory;
    const model = textModel({ context: 16, width: 16, layers: 1, heads: 1 });
    await found({ directory, name: peer, model, batch: 24, steps: 8, rounds: 10_000, seed });
    this.#told.set(peer, {});
    return directory;
  }

  async #restore(isElsewhere: boolean): Promise<void> {
    if (!this.#backup) return;
    rmSync(isElsewhere ? this.#machine.home : join(this.#machine.home, 'first'), { recursive: true });
    if (isElsewhere) {
      this.#machine = new Machine(mkdtempSync(join(this.#folder, 'home-')));
      this.#told.clear();
      this.#seen = { path: false, files: false };
    }
    await restore({ file: this.#path('backup'), directory: join(this.#machine.home, 'first') });
    this.#told.set('first', this.#backup);
    // No program on a new machine can know what was protected after the backup: `restore` says to give --privacy again.
    if (isElsewhere) await this.#start({ kind: 'start', peer: 'first', privacy: 8, data: 'records' });
  }

  async #service(peer: PeerName): Promise<void> {
    const { data } = this.#told.get(peer) ?? {};
    if (process.platform === 'win32' || data === undefined || data === 'copy' || this.#hasNewCohort) return;
    const { code } = await this.#machine.run('service', 'install', '--store', await this.#store(peer));
    if (code === 0) await this.#start({ kind: 'start', peer, deltas: 2 }, true);
  }

  /** A copy of files that no private start has seen cannot be known; an old one may be of earlier people. */
  #dataOf({ data }: Start, told: Told): NonNullable<Start['data']> {
    const wanted = data ?? told.data ?? 'records';
    if (wanted !== 'copy') return wanted;
    if (!this.#seen.files) return 'records';
    cpSync(this.#path('records'), this.#path('copy'), { recursive: true });
    return 'copy';
  }

  async #start(command: Start, isService = false): Promise<void> {
    const { peer, privacy, deltas = 1, isKilled = false } = command;
    const directory = await this.#store(peer);
    const told = this.#told.get(peer) as Told;
    const data = this.#dataOf(command, told);
    const epsilon = typeof privacy === 'number' ? privacy : privacy === undefined ? told.epsilon : undefined;
    const promise =
      privacy === 'refused' ? `8,delta=${delta},unit=nobody` : `${privacy},delta=${delta},unit=row`;
    const words = [
      // After a restore, a lone peer waits for others.
      ...['--store', directory, '--fork'],
      ...(command.data || data !== told.data ? ['--data', this.#path(data)] : []),
      ...(privacy === undefined ? [] : ['--privacy', privacy === 'none' ? privacy : `epsilon=${promise}`]),
      ...(epsilon && data !== 'public' && this.#hasNewCohort ? ['--privacy-new-cohort'] : []),
    ];
    const until = { deltas, signal: isKilled ? 'SIGKILL' : 'SIGTERM' } as const;
    const before = this.#machine.charges();
    let life = await this.#machine.start(words, until, isService);
    if (life.stderr.includes('--privacy-spent')) {
      assert.deepEqual(life.deltas, []);
      this.outcomes.push('asked');
      life = await this.#machine.start([...words, '--privacy-spent', this.#shown.toFixed(2)], until);
    }
    if (life.isRefused || privacy === 'refused') {
      assert.deepEqual(life.deltas, []);
      assert.match(life.stderr, privacy === 'refused' ? /nobody/ : /would train on it without noise/);
      assert.equal(epsilon, undefined, life.stderr);
      // The refused start may or may not have stored its paths.
      if (privacy === 'refused') this.#told.set(peer, { ...told, data: undefined });
      this.outcomes.push('refused');
      return;
    }
    this.#phase = [...this.#machine.charges()].findLast(([name]) => !before.has(name))?.[1] ?? this.#phase;
    const waived = privacy === 'none' ? data : told.waived;
    const last = life.deltas.length > 0 ? JSON.stringify(life.deltas.at(-1)) : told.last;
    const now = { epsilon, data, waived, wasNoiseless: !epsilon, ...(last && { last }) };
    this.#told.set(peer, now);
    this.outcomes.push(!epsilon ? 'without noise' : life.deltas.length >= deltas ? 'private' : 'spent');
    if (data !== 'public') await this.#account(life, told, now, directory);
  }

  async #account(
    life: Life,
    before: Told,
    { epsilon, data, waived }: Told,
    directory: string,
  ): Promise<void> {
    const isOld = (index: number): boolean =>
      index === 0 &&
      (JSON.stringify(life.deltas[0]) === before.last ||
        (before.wasNoiseless === true && life.deltas[0]?.loss !== undefined));
    if (!epsilon) {
      assert.ok(waived === data || !this.#seen.path, 'protected data were trained on without noise');
      return;
    }
    const fresh = life.deltas.filter((_, index) => !isOld(index));
    assert.ok(
      fresh.every(({ loss }) => loss === undefined),
      'a delta without noise left under a promise',
    );
    for (const { steps } of fresh) this.#left.push({ ...(this.#phase as NoisySteps), steps });
    this.#hasNewCohort = false;
    if (data === 'records') this.#seen = { path: true, files: true };
    const truth = pldEpsilonOf(this.#left, delta);
    const shown = (await statusOf(directory)).status?.status.privacy;
    assert.equal(shown?.guarantee.epsilon, epsilon);
    assert.ok(truth <= shown.spent + 1e-3, `ε ${truth} has left, and status shows ${shown.spent}`);
    assert.ok(
      fresh.length === 0 || truth <= epsilon + 1e-3,
      `ε ${truth} has left under a promise of ${epsilon}`,
    );
    this.#shown = shown.spent;
  }
}

/** Fails where the commands overspend or unprotect. Returns what each start did. */
export async function perform(commands: readonly Command[]): Promise<readonly string[]> {
  const owner = new Owner();
  try {
    for (const [index, command] of commands.entries())
      await owner.perform(command).catch((error: Error) => {
        const done = commands.slice(0, index + 1).map((each) => JSON.stringify(each));
        throw new Error(`${error.message}\nafter\n${done.join('\n')}\n${owner.outcomes}`, { cause: error });
      });
    return owner.outcomes;
  } finally {
    owner.remove();
  }
}

export const performInWorld = (commands: readonly Command[]): Promise<readonly string[]> =>
  inWorld(() => perform(commands), { seed: `${seed}` });
