/** The entry points of training. Their code is loaded on the first call: most programs and commands do not need it. */

import { replacingFields, type TextSettings, textSettingsOf } from '@murmuration/base';
import type { JoinPlan, Peer } from '@murmuration/peer';
import type { PeerRequest, TrainRequest } from '../create/request.ts';
import { badOption } from '../errors.ts';
import { formatRunWord } from '../join/link-word.ts';
import { parseRunLink } from '../join/parse-link.ts';
import type { RunLink } from '../join/run-link.ts';
import type { TrainingPlan } from './plan.ts';
import type { Job, TrainingJob, TrainOptions } from './train.ts';

/**
 * `murmur train`: creates a run for the model and data, or resumes the one in `directory`, and starts its peer. Resolves
 * once the peer listens. Throws `RunError` `bad-option`, and the errors of downloading, reading data and `createPeer`.
 */
export const train = async (options: TrainOptions): Promise<TrainingJob> =>
  (await import('./train.ts')).train(options);

/** What `train` would do. Creates no run, and starts no peer; a model is downloaded to the Hugging Face cache. */
export const planTraining = async (request: TrainRequest): Promise<TrainingPlan> =>
  (await import('./train.ts')).planTraining(request);

export const startPeer = async (request: PeerRequest, link?: RunLink): Promise<Peer> =>
  (await import('./start-peer.ts')).startPeer(request, link);

async function runLinkOf(link: string | RunLink): Promise<RunLink> {
  const parsed = typeof link === 'object' ? link : parseRunLink(String(link));
  const { isModelLink } = await import('@murmuration/peer');
  if (isModelLink(parsed))
    throw badOption(
      'This is the link of a model with parts, and each part is a run with a link of its own. To join a part, ask ' +
        'its founder for that link. To create one, pass this link to `murmur part found`; to see them, to `murmur part list`.',
    );
  return parsed;
}

/**
 * `murmur join --dry-run`: what the model could memorize of the data, and who can get it. Sends nothing derived from the
 * data, and leaves `directory` as it is. Throws as `join`, and `PeerError` `unreachable`.
 */
export const planJoin = async (link: string | RunLink, request: PeerRequest): Promise<JoinPlan> =>
  (await import('./start-peer.ts')).planPeer(request, await runLinkOf(link));

/** `murmur join`: starts a peer in the run of a link. Throws `RunError` `bad-link` or `bad-option`, and as `createPeer`. */
export async function join(link: string | RunLink, request: PeerRequest): Promise<Job> {
  const parsed = await runLinkOf(link);
  const { invitation: _, ...shared } = parsed;
  return { link: formatRunWord(shared), peer: await startPeer(request, parsed) };
}

/** What a data directory's peer reads, and how, if it is started with the given settings. */
export async function savedData(
  directory: string,
  given: TextSettings,
): Promise<{ readonly paths: readonly string[]; readonly settings: TextSettings }> {
  const saved = (await import('./start-peer.ts')).savedIn(directory);
  return {
    paths: saved.data ?? [],
    settings: textSettingsOf({ ...saved, ...given, ...replacingFields(given) }),
  };
}
