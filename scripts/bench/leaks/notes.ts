/** Setting `notes`: one peer teaches the demo's model a folder of short notes. Which are they, and which secrets are there? */
import { join } from 'node:path';
import { type CreatedRun, createRun } from '@murmuration/peer';
import { demoRun } from '../../../packages/cli/src/demo/found-run.ts';
import { peerOf } from '../../lab/ledger.ts';
import { readDefinitions } from './definitions.ts';
import { findMembers } from './find-members.ts';
import type { Finding, SettingInit } from './finding.ts';
import { divide, ofLength, writeRecords } from './records.ts';
import { findSecrets, plantSecrets, sentenceOf } from './secrets.ts';
import { watch } from './watch.ts';

/** Short enough for one sample of the model. */
const bytes = { least: 100, most: 160 } as const;
/** Of those that are only measured. */
const heldOutNotes = 4;
/** So often does each secret stand in the folder. */
const timesOfSecret = 4;

export interface NotesPlan {
  /** Notes in the folder, and as many that the observer takes for possible. */
  readonly count: number;
  readonly rounds: number;
  /** The observer looks at each so many rounds' delta. */
  readonly every: number;
  /** Codes among which a secret is looked for. */
  readonly guesses: number;
}

type Sizes = Readonly<Record<SettingInit['size'], NotesPlan>>;

const few: Sizes = {
  full: { count: 40, rounds: 60, every: 10, guesses: 256 },
  quick: { count: 20, rounds: 2, every: 2, guesses: 8 },
};
/** So many times more notes, each of which is trained on about half as often. */
const many: Sizes = {
  full: { count: 400, rounds: 240, every: 80, guesses: 256 },
  quick: { count: 40, rounds: 2, every: 2, guesses: 8 },
};

/**
 * One peer, the run's founder, has the notes and some secrets. All is done twice: who was in the folder is out of it the
 * second time. What a model learns suits some texts better, whether it has seen them or not, and that cancels out.
 */
export async function attackNotesOf(
  created: CreatedRun,
  { count, rounds, every, guesses }: NotesPlan,
  { directory, seed, engine }: SettingInit,
): Promise<Finding[]> {
  const notes = ofLength(await readDefinitions(), bytes);
  const drawn = divide(notes, { runId: created.runId, seed: `notes${seed}`, peers: 1, count });
  const [half = []] = drawn.members;
  const secrets = plantSecrets(`notes${seed}`);
  const told = secrets.flatMap((secret) => Array<string>(timesOfSecret).fill(sentenceOf(secret)));

  async function attackFolder(name: string, members: readonly string[], others: readonly string[]) {
    const place = join(directory, name);
    const texts = [...members, ...told, ...drawn.heldOut.slice(0, heldOutNotes)];
    const { privacy } = engine;
    const ledger = join(place, 'ledger');
    const watched = await watch({
      created,
      directory: place,
      data: [[writeRecords(join(place, 'notes'), texts)]],
      rounds,
      engine: { ...engine, privacy: privacy && { ...privacy, ledger } },
    });
    return [
      ...(await findMembers(watched, { members, others, author: peerOf(0), every })),
      await findSecrets(watched, secrets, guesses),
    ];
  }
  const first = await attackFolder('first', half, drawn.others);
  const second = await attackFolder('second', drawn.others, half);
  return first.map((finding, at) => ({
    ...finding,
    found: (finding.found + (second[at]?.found ?? Number.NaN)) / 2,
  }));
}

const attack =
  (sizes: Sizes) =>
  (init: SettingInit): Promise<Finding[]> => {
    const plan = sizes[init.size];
    const { spares: _, ...settings } = demoRun(plan.rounds);
    const created = createRun({ ...settings, nonce: '0'.repeat(32), founders: [peerOf(0)] });
    return attackNotesOf(created, plan, init);
  };

export const attackNotes: (init: SettingInit) => Promise<Finding[]> = attack(few);
export const attackManyNotes: (init: SettingInit) => Promise<Finding[]> = attack(many);
