import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseRunLink, type RunLink } from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { ManagedRun } from './managed-run.ts';
import { HomeProblem } from './problem.ts';

/** The id that an amendment does not change. */
function firstRunId(run: ManagedRun): string | undefined {
  const link = run.pending()?.form.link;
  try {
    return link
      ? parseRunLink(link).runId
      : readStore(run.store, (store) => store.lineage()[0]?.runId ?? store.runId);
  } catch {
    return undefined;
  }
}

/** The data directories in one folder, whoever has put them there. */
export class RunList {
  readonly #folder: string;
  readonly #runs = new Map<string, ManagedRun>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  all(): readonly ManagedRun[] {
    return this.#ids().map((id) => this.#at(id));
  }

  /** An id is never used as a path unless it is listed. */
  get(id: string): ManagedRun {
    if (this.#ids().includes(id)) return this.#at(id);
    throw new HomeProblem(
      'other',
      `There is no run ${JSON.stringify(id)} on this home screen. It may have been deleted.`,
    );
  }

  ofLink({ runId }: RunLink): ManagedRun | undefined {
    return this.all().find((run) => firstRunId(run) === runId);
  }

  /** Always with a number, since Windows reserves names such as `con`. */
  create(name: string): ManagedRun {
    const stem =
      name
        .toLowerCase()
        .match(/[a-z\d]+/g)
        ?.join('-')
        .slice(0, 32) ?? 'run';
    const isTaken = (id: string): boolean =>
      this.#runs.has(id) || [id, `${id}.json`].some((each) => existsSync(join(this.#folder, each)));
    let number = 1;
    while (isTaken(`${stem}-${number}`)) number++;
    return this.#at(`${stem}-${number}`);
  }

  async close(): Promise<void> {
    await Promise.all(this.#runs.values().map((run) => run.close()));
  }

  #ids(): readonly string[] {
    const ids = readdirSync(this.#folder)
      .filter((name) => name.endsWith('.json') || existsSync(join(this.#folder, name, 'ledger.sqlite')))
      .map((name) => name.replace(/\.json$/, ''));
    return [...new Set(ids)].sort();
  }

  #at(id: string): ManagedRun {
    return this.#runs.getOrInsertComputed(id, () => new ManagedRun(join(this.#folder, id)));
  }
}
