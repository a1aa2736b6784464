/** Faults that versions 0.7.0 and 0.8.0 had. They lie in private methods, so they come back as edits of the source while it loads. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import type { Invariant, Sequence } from './sequence.ts';

/** The module is under `packages/`, and contains the text once. */
type Edit = readonly [module: string, text: string, replacement: string];

export interface OwnerMutant {
  readonly name: string;
  readonly breaks: Invariant;
  /** A sequence as text, since a change to the generator gives a seed another one. */
  readonly caughtBy: string;
  /** If that fails, the suite `owners` searches the random sequences with this feature. */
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
    caughtBy:
      'amend+study+always-on 708: start founder; start friend; wait 7; edit friend unusable; wait 7; edit founder unusable; wait 4; amend founder weights; wait 4; edit friend more; wait 0.003; edit friend original; wait 7; edit founder original; wait 0.6; accept friend',
    needs: 'amend',
    edits: [
      forgetsDataInSuccessor,
      [
        'run/src/operate/remove-folder.ts',
        'if (store.lastHeight() || (store.runId !== undefined && !hasMadeRun)) return;',
        '',
      ],
    ],
  },
  {
    name: 'erased rounds',
    breaks: 'rounds',
    caughtBy:
      'amend+study+always-on 286: start founder; start friend; wait 10; crash founder; wait 0.02; fill founder nearly; wait 0.003; backup founder; wait 7; restore founder; wait 0.1; amend founder back; wait 4; free founder; wait 0.1; start founder; wait 7; accept friend',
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
    caughtBy:
      'pools+amend 75: start founder; start friend; wait 7; edit founder protected; wait 0.6; vanish friend; wait 1.5; amend founder rate; wait 4; edit founder original; wait 7; crash founder; wait 7; start founder form; wait 4; accept friend; wait 0.02; start founder',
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
    caughtBy:
      'trainer+rendezvous+always-on+turns 41: start founder; start friend; wait 4; start founder again; wait 0.003; sleep friend; wait 7; wake friend; wait 7; stop founder; wait 0.02; sleep founder; wait 4; start founder; wait 0.003; stop founder; wait 0.003; stop founder; wait 0.1; wake founder; wait 0.003; start founder',
    edits: [['peer/src/files/saved-columns.ts', 'all[key] ?? null', 'null']],
  },
  {
    name: 'moved diary',
    breaks: 'left-out',
    caughtBy:
      'study+rendezvous 109: start founder; start friend; wait 7; move founder folder; wait 0.6; start founder private; wait 7; stop friend; wait 4; start friend',
    edits: [
      ['peer/src/files/saved-patterns.ts', 'hasSameData || !patterns.exclude', 'true'],
      ['peer/src/files/left-out-files.ts', 'if (!lapse) return;', 'return;'],
    ],
  },
  {
    name: 'starved newcomer',
    breaks: 'contribution',
    caughtBy: 'parts+study+always-on+fast 236: start founder; wait 4; join friend far',
    needs: 'fast',
    edits: [['protocol/src/machine/publishing/outpaced.ts', '!awaitsTurn(machine)', 'true']],
  },
  {
    name: 'redial flood',
    breaks: 'retries',
    caughtBy: 'pools 1: start founder; start friend; wait 4; exclude friend; wait 14',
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
