import { join } from 'node:path';
import {
  measuredRounds,
  notableRise,
  PeerError,
  type PersonalFacts,
  personalModelCaveat,
  personalPath,
  readRound,
  recordedRound,
} from '@murmuration/peer';
import { readStore, type Store } from '@murmuration/store';
import { type LocalModel, saveVector } from '@murmuration/system';
import { runOf } from '../run-of.ts';
import type { PersonalModel, PersonalOptions } from './personal.ts';
import { Workshop } from './workshop.ts';

export const inWorkshop = <Result>(
  options: PersonalOptions,
  work: (workshop: Workshop) => Promise<Result>,
): Promise<Result> =>
  readStore(options.directory, async (store) => work(new Workshop(store, await runOf(store), options)));

/** Writes the shared model of a round into a folder. Throws `PeerError` `no-round`. */
export async function sharedModel({ peer }: Workshop, round: number, folder: string): Promise<LocalModel> {
  const path = join(folder, 'shared');
  const { parameters, tensors } = await readRound(peer.store, round);
  saveVector(path, parameters);
  return { path, tensors };
}

/** The latest round, unless that validates notably worse than the best one: more steps cannot undo overfitting. */
function startRoundOf(store: Store): number {
  const [latest, best, last] = [store.lastHeight() ?? 0, store.bestState(), measuredRounds(store).at(-1)];
  return best && last?.round === latest && last.loss > notableRise * best.loss ? best.round : latest;
}

export function personalModel(workshop: Workshop): Promise<LocalModel & PersonalFacts & PersonalModel> {
  const { store, config } = workshop.peer;
  const { directory } = store;
  const round = startRoundOf(store);
  const shared = round > 0 && recordedRound(store, round)?.tensors;
  if (!shared)
    throw new PeerError(
      `Cannot train a personal model: ${directory} has no certified round yet. Let the peer train first.`,
      { code: 'no-round', directory },
    );
  return workshop.tuned({
    kind: 'personal',
    path: personalPath(directory),
    from: [shared, `${round}`],
    starts: async (scratch) => [await sharedModel(workshop, round, scratch)],
    facts: { round, shared, data: config.data },
  });
}

export async function trainPersonal(options: PersonalOptions): Promise<PersonalModel> {
  const { round, steps } = await inWorkshop(options, personalModel);
  const caveat = await personalModelCaveat(options.directory);
  return { round, steps, ...(caveat && { caveat }) };
}
