/** Faults that versions 0.7.0 and 0.8.0 had. They lie in private methods, so they come back as edits of the source while it loads. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import type { Invariant, Sequence } from './sequence.ts';

/** The module is under `packages/`, and contains the text once. */
type Edit = readonly [module: string, text: string, replacement: string];

export interface OwnerMutant {
  readonly name: string;
  readonly breaks: Invariant;
  /** Of a random sequence that has caught it. It is tried first, to save time; then all with the feature `needs`. */
  readonly seed: number;
  readonly needs?: Sequence['features'][number];
  readonly edits: readonly Edit[];
}

type Edited = Pick<OwnerMutant, 'name' | 'edits'>;

const trainingData = 'peer/src/session/training-data.ts';
const forgetsDataInSuccessor: Edit = [
  trainingData,
  'this.isStale = false;',
  "$& if (this.runId !== store.runId) this.#state = 'first'; this.runId = store.runId;",
];

export const ownerMutants: readonly OwnerMutant[] = [
  {
    name: 'deleted directory',
    breaks: 'key',
    seed: 708,
    needs: 'amend',
    edits: [forgetsDataInSuccessor, ['run/src/operate/remove-folder.ts', 'if (isUsed) return;', '']],
  },
  {
    name: 'erased rounds',
    breaks: 'rounds',
    seed: 286,
    needs: 'amend',
    edits: [
      [
        'run/src/amend/held-head.ts',
        'const [request, startedMs]',
        'return use({ ...fork, unconfirmed: [] }); $&',
      ],
      ['session/src/amendment/follower.ts', 'if (lost > 0)', 'if (lost > 64)'],
    ],
  },
  {
    name: 'leak during a wait',
    breaks: 'noise',
    seed: 75,
    needs: 'amend',
    edits: [
      forgetsDataInSuccessor,
      [
        trainingData,
        'this.#check = check;',
        "this.#check = async () => this.#state === 'changed' && check();",
      ],
    ],
  },
  {
    name: 'dropped column',
    breaks: 'left-out',
    seed: 41,
    edits: [['peer/src/files/saved-columns.ts', 'all[key] ?? null', 'null']],
  },
  {
    name: 'moved diary',
    breaks: 'left-out',
    seed: 109,
    edits: [
      ['peer/src/files/saved-patterns.ts', 'hasSameData || !patterns.exclude', 'true'],
      ['peer/src/files/left-out-files.ts', 'if (!lapse) return;', 'return;'],
    ],
  },
  {
    name: 'starved newcomer',
    breaks: 'contribution',
    seed: 121,
    needs: 'fast',
    edits: [['protocol/src/machine/publishing/outpaced.ts', '!awaitsTurn(machine)', 'true']],
  },
  {
    name: 'redial flood',
    breaks: 'retries',
    seed: 5,
    edits: [
      ['network/src/node/dial-floor.ts', 'atMs - last.atMs < this.#floorMs(last)', 'false'],
      ['network/src/connections/redial.ts', '(isAdmitted && briefInRow <= 1)', 'true'],
    ],
  },
];

/** By URL. Throws if an edit no longer fits the source. */
export function editedSources({ name, edits }: Edited): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const [module, text, replacement] of edits) {
    const url = new URL(`../../packages/${module}`, import.meta.url);
    const source = sources.get(url.href) ?? readFileSync(url, 'utf8');
    if (source.split(text).length !== 2)
      throw new Error(`The mutant "${name}" expects "${text}" once in ${module}. Update its edits.`);
    sources.set(url.href, source.replace(text, replacement));
  }
  return sources;
}

/** Before the product is loaded. */
export function breakBuild(mutant: Edited): void {
  const sources = editedSources(mutant);
  registerHooks({
    load(url, context, next) {
      const source = sources.get(url);
      return source ? { format: 'module-typescript', source, shortCircuit: true } : next(url, context);
    },
  });
}
