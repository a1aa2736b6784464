import type { RunConfig } from '@murmuration/base';
import { isStatisticsOnly } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import type { StateChoice } from '../releases/kept-state.ts';
import { personalState } from './personal-state.ts';
import { type RebuiltRound, readRound } from './read-round.ts';

/** The model of the round that was chosen by number, or the personal one, if one was. Throws `PeerError` `no-round`, also for a run that trains none, and `bad-settings`. */
export async function chosenRound(
  store: Store,
  run: RunConfig,
  { round, best, release, modelPart, personal }: StateChoice,
): Promise<RebuiltRound | undefined> {
  if (isStatisticsOnly(run))
    throw new PeerError(
      `No model was trained in ${store.directory}: the run's analysis plan has training = false. ` +
        'Show its results with `murmur eval --all-sites`, or create a new run with training = true.',
      { code: 'no-round', directory: store.directory },
    );
  if (personal && (round !== undefined || best || release || modelPart !== undefined))
    throw new PeerError(
      'Cannot combine the personal model with a round, a release or a part: it continues the latest round. Pass only one of them.',
      { code: 'bad-settings' },
    );
  if (personal) return personalState(store, run);
  if (round === undefined) return undefined;
  if (best || release || modelPart !== undefined)
    throw new PeerError(
      'Cannot combine a round with the best round, a release or a part. Pass only one of them.',
      { code: 'bad-settings' },
    );
  if (run.delta.localFrom !== undefined)
    throw new PeerError(
      `Cannot use round ${round}: this run has local parts, and a peer keeps only the latest state of its own part. Omit --round, or restore a backup of that time.`,
      { code: 'no-round', directory: store.directory, round },
    );
  return readRound(store, round);
}
