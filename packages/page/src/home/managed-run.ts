/**
 * One run of the home screen: its data directory, and the job that runs its peer. A command or a service may run that peer
 * instead, so the state is read from the directory. Beside it lie the log, and the form until the peer has saved it.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { second } from '@murmuration/base';
import { checkLedgerIsRemembered, type PeerStatus } from '@murmuration/peer';
import {
  appendLog,
  removeFolder,
  reviewOperations,
  ServiceManager,
  type StartForm,
  type StartReview,
  statusOf,
  stopHolder,
} from '@murmuration/run';
import { readRun, statusNow } from '@murmuration/run/read-run';
import { processUsing } from '@murmuration/store';
import { writeWholeFile } from '@murmuration/system';
import { openOwnActions } from '../own/own-actions.ts';
import { type Dashboard, openDashboard } from '../page.ts';
import { jobExitMs, loginKnownMs, recoveredMs, restartDelaysMs } from './defaults.ts';
import { hasCrashed, type Job, type JobNews, startJob, type Task } from './job.ts';
import { HomeProblem, problemOf } from './problem.ts';
import type { HomeRun } from './requests.ts';

interface Pending {
  readonly name: string;
  readonly form: StartForm;
}

function needsOf(status: PeerStatus | undefined): HomeRun['needs'] {
  const needs = status?.amendment?.needs;
  if (needs === 'link' || needs === 'choice') return 'link';
  return needs === 'consent' ? needs : undefined;
}

function runningState(status: PeerStatus | undefined): HomeRun['state'] {
  if (!status) return 'starting';
  if (needsOf(status)) return 'waiting';
  if (status.phase === 'ended' || status.trusted?.converged) return 'ready';
  return status.rests ? 'paused' : 'running';
}

export class ManagedRun {
  readonly store: string;
  readonly #service: ServiceManager;
  #job: Job | undefined;
  #news: JobNews = {};
  #isStopping = false;
  readonly #restartDelaysMs: readonly number[];
  /** Restarts in a row, including one that `#restartTimer` waits for. */
  #restarts = 0;
  #restartTimer: NodeJS.Timeout | undefined;
  #login: { readonly isOn: boolean; readonly timeMs: number } | undefined;
  #dashboard: Promise<Dashboard> | undefined;
  #changes: Promise<unknown> = Promise.resolve();

  constructor(store: string, delaysMs: readonly number[] = restartDelaysMs) {
    this.#restartDelaysMs = delaysMs;
    this.store = store;
    this.#service = new ServiceManager({ store, system: false });
  }

  pending(): Pending | undefined {
    try {
      return JSON.parse(readFileSync(`${this.store}.json`, 'utf8'));
    } catch {
      return undefined;
    }
  }

  look(): HomeRun {
    const [id, pending, glance] = [basename(this.store), this.pending(), readRun(this.store)];
    const { activity, problem, notices = [] } = this.#news;
    const status = statusNow(glance, Date.now());
    const running = activity && !needsOf(status) ? 'starting' : runningState(status);
    const stopped = pending ? 'unfinished' : 'stopped';
    const damage = !pending && glance.problem ? problemOf(new Error(glance.problem)) : undefined;
    return {
      id,
      name: pending?.name ?? glance.saved?.status.run ?? id,
      round: glance.round,
      state: this.#isStopping ? 'stopping' : this.#job || glance.isRunning ? running : stopped,
      hasDashboard: !glance.problem && (!pending || glance.round > 0),
      startsAtLogin: this.#startsAtLogin(),
      activity: activity ?? undefined,
      problem: problem ?? damage,
      notices,
      needs: needsOf(status),
      absence: status && {
        waitsFor: status.waitsFor,
        withoutQuorum: status.withoutQuorum,
        unfinished: status.unfinished,
      },
      restarts:
        this.#restarts > 0
          ? {
              count: this.#restarts,
              max: this.#restartDelaysMs.length,
              isDue: this.#restartTimer !== undefined,
            }
          : undefined,
    };
  }

  dashboard(): Promise<Dashboard> {
    this.#dashboard ??= this.#openDashboard().catch((error: unknown) => {
      this.#dashboard = undefined;
      throw error;
    });
    return this.#dashboard;
  }

  /** Restarts the peer if it runs. */
  startWith(form: StartForm, { name, privacy }: StartReview): Promise<void> {
    const path = `${this.store}.json`;
    return this.#inTurn(async () => {
      await this.#stop();
      writeWholeFile(path, JSON.stringify({ name, form } satisfies Pending), {
        temporary: `${path}.new`,
        mode: 0o600,
      });
      (await reviewOperations()).saveWithdrawals(form, { directory: this.store, privacy });
      this.#begin({ kind: 'peer', store: this.store, form, privacy });
    });
  }

  start(): Promise<void> {
    return this.#inTurn(async () => {
      this.#forgetRestarts();
      this.#resume();
    });
  }

  stop(): Promise<void> {
    return this.#inTurn(() => this.#stop());
  }

  /** A running peer moves between this process and the service; a stopped one stays stopped. */
  setLogin(isOn: boolean): Promise<void> {
    return this.#inTurn(async () => {
      if (isOn === this.#service.isInstalled()) return;
      if (isOn) this.#checkSaved();
      const wasRunning = this.#isRunning() || this.#restartTimer !== undefined;
      await this.#stop();
      try {
        if (isOn) checkLedgerIsRemembered(this.store);
        await (isOn ? this.#service.install() : this.#service.remove());
        if (isOn && !wasRunning) await this.#service.stop();
      } catch (error) {
        throw new HomeProblem('login', (error as Error).message);
      } finally {
        if (wasRunning && !this.#service.isInstalled()) this.#resume();
      }
    });
  }

  delete(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#stopForGood();
      await this.#closeDashboard();
      if (existsSync(join(this.store, 'ledger.sqlite'))) removeFolder(this.store);
      for (const suffix of ['.json', '.log', '.log.1']) rmSync(this.store + suffix, { force: true });
    });
  }

  /** Leaves the peer of a command or a service running. */
  close(): Promise<void> {
    return this.#inTurn(() => {
      this.#isStopping = true;
      return this.#stopJob().finally(() => this.#closeDashboard());
    });
  }

  /** Two tabs may change a run at once. */
  #inTurn(change: () => Promise<void>): Promise<void> {
    const changed = this.#changes.then(change).finally(() => {
      this.#login = undefined;
    });
    this.#changes = changed.catch(() => undefined);
    return changed;
  }

  #isRunning(): boolean {
    return this.#job !== undefined || processUsing(this.store) !== undefined;
  }

  #startsAtLogin(): boolean {
    const timeMs = performance.now();
    if (!this.#login || timeMs - this.#login.timeMs > loginKnownMs)
      this.#login = { isOn: this.#service.isInstalled(), timeMs };
    return this.#login.isOn;
  }

  /** The saved data may be those that the owner wanted to replace. */
  #checkSaved(): void {
    if (this.pending())
      throw new HomeProblem('other', 'This peer has not read its files yet. Review them, and let it start.');
  }

  #resume(): void {
    if (this.#isRunning()) return;
    this.#checkSaved();
    this.#begin({ kind: 'peer', store: this.store });
  }

  #begin(task: Task): void {
    this.#news = task.kind === 'peer' ? { activity: { kind: 'preparing' } } : {};
    const { child, ended } = startJob(task, (news) => {
      this.#news = { ...this.#news, ...news };
      if (news.hasSavedForm) rmSync(`${this.store}.json`, { force: true });
    });
    for (const output of [child.stdout, child.stderr])
      output?.on('data', (text: Buffer) => appendLog(`${this.store}.log`, text));
    const begunMs = performance.now();
    const end = (error?: unknown): void => {
      this.#job = undefined;
      this.#news =
        error && !this.#isStopping ? { problem: problemOf(error), notices: this.#news.notices ?? [] } : {};
      const { problem } = this.#news;
      if (performance.now() - begunMs >= recoveredMs) this.#restarts = 0;
      if (task.kind === 'peer' && problem && hasCrashed(child, problem) && !this.pending())
        this.#restartLater();
      else this.#restarts = 0;
    };
    this.#job = { child, ended: ended.then(end, end) };
  }

  #restartLater(): void {
    const delayMs = this.#restartDelaysMs[this.#restarts];
    if (delayMs === undefined) return;
    this.#restarts++;
    appendLog(`${this.store}.log`, `the peer crashed; restarting in ${delayMs / second} s\n`);
    this.#restartTimer = setTimeout(() => {
      this.#restartTimer = undefined;
      // A command or a service may have started it meanwhile.
      if (this.#isRunning()) [this.#restarts, this.#news] = [0, {}];
      else this.#begin({ kind: 'peer', store: this.store });
    }, delayMs);
  }

  #forgetRestarts(): void {
    clearTimeout(this.#restartTimer);
    [this.#restarts, this.#restartTimer] = [0, undefined];
  }

  async #stopJob(): Promise<void> {
    this.#forgetRestarts();
    if (!this.#job) return;
    const { child, ended } = this.#job;
    child.stdin?.destroy();
    await stopHolder(this.store);
    const timer = setTimeout(() => child.kill('SIGKILL'), jobExitMs);
    await ended.finally(() => clearTimeout(timer));
  }

  async #stop(): Promise<void> {
    this.#isStopping = true;
    try {
      await this.#stopJob();
      await (this.#service.isInstalled() ? this.#service.stop() : stopHolder(this.store));
    } finally {
      this.#isStopping = false;
    }
  }

  async #stopForGood(): Promise<void> {
    await this.#stop();
    if (this.#service.isInstalled()) await this.#service.remove();
  }

  #leave(): Promise<void> {
    return this.#inTurn(async () => {
      this.#checkSaved();
      await this.#stopForGood();
      if (readRun(this.store).saved?.status.role === 'member')
        this.#begin({ kind: 'leave', store: this.store });
    });
  }

  async #openDashboard(): Promise<Dashboard> {
    await statusOf(this.store);
    // Application data are hard to find.
    const exportStem = join(homedir(), basename(this.store));
    const actions = await openOwnActions(this.store, () => this.#leave(), exportStem);
    const { routes, close } = await openDashboard({ directory: this.store, actions });
    return {
      routes,
      close() {
        actions.close();
        close();
      },
    };
  }

  async #closeDashboard(): Promise<void> {
    (await this.#dashboard?.catch(() => undefined))?.close();
    this.#dashboard = undefined;
  }
}
