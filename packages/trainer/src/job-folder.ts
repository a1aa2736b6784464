/**
 * The peer's side of the shared folder through which a batch job attaches: PROTOCOL.md, "Attached jobs".
 * It relies only on what NFS and Lustre document: each file has one writer, gets its name when it is whole, and may
 * become visible late. No lock, notification or clock is shared.
 */

import { readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { vectorBytes } from '@murmuration/base';
import { answerOf, namesIn, removeTree, writeWholeFile } from '@murmuration/system';
import * as z from 'zod';
import { jobSilenceMs } from './defaults.ts';
import { diskError, TrainerError } from './errors.ts';
import { makeOwnFolder } from './exchange-folder.ts';
import { addChange, type Change } from './job-change.ts';
import { nextPace, squaresOf } from './job-pace.ts';
import { onOneLine, type TensorPlace } from './messages.ts';

/** What a job must know of the run. */
export interface JobRun {
  readonly tensors: readonly (TensorPlace & {
    /** Of a LoRA adapter: alpha ÷ rank. */ readonly scale?: number;
  })[];
}

export interface JobFolderInit {
  readonly folder: string;
  /** A folder belongs to one peer. */
  readonly peer: string;
  readonly run: JobRun;
  /** Milliseconds that never go back. */
  now(): number;
}

const stateSchema = z.object({
  version: z.literal(1),
  peer: z.string(),
  job: z
    .string()
    .regex(/^job-\w+$/)
    .optional(),
  /** The job's changes that the peer has taken. */
  taken: z.int().min(0),
  /** The newest parameters for the job, and how many of its changes they contain. */
  parameters: z.object({ file: z.string(), taken: z.int().min(0) }).optional(),
  /** The job sends a change once it has so many steps; 0: not now. */
  wants: z.int().min(0),
  isStopped: z.boolean().optional(),
  problem: z.string().optional(),
  /** Of the changes of all jobs so far. */
  pace: z.number().min(0).optional(),
});
type State = z.infer<typeof stateSchema>;

const statusSchema = z.object({
  beat: z.int(),
  name: z.string().transform(onOneLine),
  ranks: z.int().min(1),
  pulled: z.string().nullable(),
});
type Status = z.infer<typeof statusSchema>;

const stateName = 'peer.json';

/** Nothing for a file that is not visible, or not what it should be. */
const readJson = <Value>(path: string, schema: z.ZodType<Value>): Value | undefined =>
  answerOf(() => schema.parse(JSON.parse(readFileSync(path, 'utf8'))));

/** Makes the folder, or checks that it is this peer's. Returns the state that an earlier life has left. */
function claim({ folder, peer }: JobFolderInit): State | undefined {
  const refuse = (problem: string): never => {
    throw new TrainerError(`Cannot use ${folder} for attached jobs: ${problem}`, { code: 'not-started' });
  };
  makeOwnFolder(folder);
  const { uid, mode } = statSync(folder);
  const state = readJson(join(folder, stateName), stateSchema);
  if (!state && namesIn(folder).some((name) => !name.startsWith(stateName)))
    refuse('it contains other files. Name a new folder.');
  if (state && state.peer !== peer) refuse(`it belongs to peer ${state.peer}. Name a new folder.`);
  if (uid !== process.getuid?.()) refuse('another user owns it. Run the peer and its jobs as the same user.');
  if ((mode & 0o077) !== 0)
    refuse('other users have access, and its files reveal the training data. Run `chmod 700` on it.');
  return state;
}

/** Methods throw `TrainerError` `disk`, `disk-full`, and may be called again. */
export class JobFolder {
  readonly #init: JobFolderInit;
  #state: State;
  #written = '';
  /** The newest status of each job, and when its heartbeat was last seen to change. */
  #jobs = new Map<string, Status & { readonly beatMs: number }>();
  /** Whether θ_local has changes of others that the job has not been given. */
  #isAhead = true;

  /** Also throws `TrainerError` `not-started` for a folder that is not this peer's alone. */
  constructor(init: JobFolderInit) {
    this.#init = init;
    this.#state = { version: 1, peer: init.peer, taken: 0, ...claim(init), wants: 0, isStopped: false };
    this.#save();
    this.#write('run.json', JSON.stringify(init.run));
  }

  /** The admitted job, while its heartbeat lasts. */
  get job(): { readonly id: string; readonly name: string } | undefined {
    const { job: id = '' } = this.#state;
    const status = this.#jobs.get(id);
    return status && this.#init.now() - status.beatMs < jobSilenceMs ? { id, name: status.name } : undefined;
  }

  noteMoved(): void {
    this.#isAhead = true;
  }

  /** Reads the heartbeats. A new job that is alive replaces the admitted one, once all changes of that are taken. */
  look(): void {
    const { folder, now } = this.#init;
    const before = this.#jobs;
    this.#jobs = new Map();
    for (const id of namesIn(folder).filter((name) => /^job-\w+$/.test(name))) {
      const earlier = before.get(id);
      // Listing a folder makes an NFS client drop the names that it has cached of it.
      const status =
        (namesIn(join(folder, id)).length > 0 && readJson(join(folder, id, 'status.json'), statusSchema)) ||
        earlier;
      const beatMs = earlier && earlier.beat !== status?.beat ? now() : (earlier?.beatMs ?? -Infinity);
      if (status) this.#jobs.set(id, { ...status, beatMs });
    }
    const [newcomer] =
      [...this.#jobs].find(([id, { beatMs }]) => id !== this.#state.job && beatMs > -Infinity) ?? [];
    if (!newcomer || this.#nextChange()) return;
    const { job: stale, pace } = this.#state;
    this.#state = { version: 1, peer: this.#init.peer, job: newcomer, taken: 0, wants: 0, pace };
    this.#isAhead = true;
    this.#save();
    if (stale) this.#fence(stale);
  }

  /** Adds the job's next change to θ_local, if all its ranks have written it. Also throws as `addChange` and `nextPace`. */
  take(local: Float32Array): Change | undefined {
    const files = this.#nextChange();
    if (!files) return undefined;
    const { taken, job = '' } = this.#state;
    // First, since a change must never count twice.
    this.#save({ taken: taken + 1, wants: 0 });
    // The job skips parameters that lack one of its changes.
    this.#isAhead ||= this.#isOffered(taken);
    try {
      const change = addChange(files, this.#init.run.tensors, local, (norm, steps) => {
        const pace = nextPace(this.#state.pace ?? 0, norm, steps, () => Math.sqrt(squaresOf(local)));
        this.#state = { ...this.#state, pace };
      });
      if (change.isLast) this.#dismiss(job);
      return change;
    } catch (error) {
      this.#save({ problem: (error as Error).message });
      throw error;
    } finally {
      for (const file of files) removeTree(file);
    }
  }

  /** Writes θ_local if the job needs it and has read the last one. Only then does it ask for a change of `steps` steps. */
  offer(local: Float32Array, steps: number): void {
    const { taken } = this.#state;
    if (this.job && this.#isAhead && !this.#isOffered(taken)) {
      const file = `parameters-${crypto.randomUUID()}`;
      this.#removeParameters();
      this.#write(file, vectorBytes(local));
      this.#state = { ...this.#state, parameters: { file, taken } };
      this.#isAhead = false;
    }
    this.#save({ wants: this.#isAhead ? 0 : steps });
  }

  close(): void {
    this.#save({ wants: 0, isStopped: true });
  }

  /** Whether parameters with so many changes wait for the job. */
  #isOffered(taken: number): boolean {
    const { parameters, job = '' } = this.#state;
    return parameters?.taken === taken && this.#jobs.get(job)?.pulled !== parameters.file;
  }

  #nextChange(): readonly string[] | undefined {
    const { job = '', taken, problem } = this.#state;
    const folder = join(this.#init.folder, job);
    const ranks = problem ? undefined : this.#jobs.get(job)?.ranks;
    const names = ranks
      ? namesIn(folder).filter((name) => RegExp(`^change-${taken + 1}-\\d+$`).test(name))
      : [];
    return names.length === ranks ? names.map((name) => join(folder, name)) : undefined;
  }

  #dismiss(job: string): void {
    this.#save({ job: undefined, parameters: undefined });
    this.#fence(job);
    this.#removeParameters();
  }

  /** A job writes by path, so it can add nothing to a renamed folder. NFS keeps files that are still open until the next try. */
  #fence(job: string): void {
    const { folder } = this.#init;
    try {
      renameSync(join(folder, job), join(folder, `fenced-${job}`));
      for (const name of namesIn(folder)) if (name.startsWith('fenced-')) removeTree(join(folder, name));
    } catch {
      // The job also finds that peer.json names it no longer.
    }
  }

  #removeParameters(): void {
    const { folder } = this.#init;
    for (const name of namesIn(folder)) if (name.startsWith('parameters-')) removeTree(join(folder, name));
  }

  #save(change: Partial<State> = {}): void {
    const state = { ...this.#state, ...change };
    const text = JSON.stringify(state);
    if (text !== this.#written) this.#write(stateName, text);
    [this.#state, this.#written] = [state, text];
  }

  #write(name: string, contents: string | Uint8Array): void {
    const path = join(this.#init.folder, name);
    try {
      writeWholeFile(path, contents, { temporary: `${path}.unfinished`, mode: 0o600 });
    } catch (error) {
      throw diskError(error, 'write', path);
    }
  }
}
