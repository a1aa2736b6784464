import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dataSettingsOf } from '@murmuration/base';
import { surveyTexts } from '@murmuration/documents';
import {
  checkCertificate,
  checkCombination,
  checkHostData,
  checkMemorize,
  checkPatterns,
  checkTrainer,
  type Peer,
  parsePeerConfig,
  settledPatterns,
} from '@murmuration/peer';
import { overridesIn } from '@murmuration/recipe';
import { checkSurvivesUpdate } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { warn, withoutRepeats } from '../create/progress.ts';
import {
  checkedRequest,
  isSetting,
  type PeerRequest,
  type Request,
  type TrainRequest,
} from '../create/request.ts';
import { currentLink } from '../join/current-link.ts';
import { formatRunWord } from '../join/link-word.ts';
import { discardUnused } from '../operate/remove-folder.ts';
import { saveChoices } from '../save-choices.ts';
import { firstRendezvous } from './first-rendezvous.ts';
import { planNewRun, type TrainingPlan } from './plan.ts';
import { withDeclaredSchema } from './recipes/table-schema.ts';
import { planResumedRun } from './resume.ts';
import { peerInitOf, savedIn, settledInitOf, startPeer, withFinish } from './start-peer.ts';

/** A running peer, and the link of its run. */
export interface Job {
  /** Others join with this link. It contains the run's secret. */
  readonly link: string;
  /** It stops by itself: when `finished` settles, everything is saved. */
  readonly peer: Peer;
}

/** A job with the plan that `train` chose. */
export interface TrainingJob extends Job {
  readonly plan: TrainingPlan;
}

/** The request of `train`. */
export interface TrainOptions extends TrainRequest {
  /** Called once the run exists, before its peer starts. */
  readonly onPlan?: ((plan: TrainingPlan) => void) | undefined;
}

const peerRequestOf = (request: Request): PeerRequest => ({
  directory: request.directory,
  ...Object.fromEntries(Object.entries(request).filter(([key]) => !isSetting(key))),
  ...(request.set && { set: overridesIn(request.set, 'peer', 'capped', 'owner') }),
});

/** Checks what needs no download, and returns the plan of a run that exists. */
async function resumed(request: Request): Promise<TrainingPlan | undefined> {
  const { config } = peerInitOf(peerRequestOf(request));
  request.signal?.throwIfAborted();
  const plan = await planResumedRun(request);
  if (plan) return plan;
  checkCertificate({ ...request, tls: config.tls });
  for (const check of [checkHostData, checkTrainer, checkCombination, checkMemorize])
    check(parsePeerConfig(config));
  return undefined;
}

/** Adds to the plan of a dry run what its peer would find in the text. */
async function withFindings(plan: TrainingPlan, request: PeerRequest): Promise<TrainingPlan> {
  const { kind } = plan.run.data;
  checkPatterns(kind, request);
  if (kind !== 'text') return plan;
  const [saved, { config }] = [savedIn(request.directory), await settledInitOf(request)];
  const settings = { ...saved, ...config, ...settledPatterns(config, saved) };
  if (settings.role === 'observer') return plan;
  const { warnings = [], ...found } = await surveyTexts(
    settings.data ?? [],
    dataSettingsOf(settings),
    settings.privacy?.unit,
  );
  for (const warning of warnings) warn(request, warning);
  return { ...plan, ...found };
}

export async function planTraining({ onPlan: _, ...given }: TrainOptions): Promise<TrainingPlan> {
  const request = checkedRequest(given);
  const workspace = join(tmpdir(), `murmur-plan-${crypto.randomUUID()}`);
  try {
    const planned = { ...request, onProgress: withoutRepeats(request) };
    const plan =
      (await resumed(request)) ??
      (await (await planNewRun(await withDeclaredSchema(planned), workspace)).preview());
    return await withFindings(plan, peerRequestOf(planned));
  } finally {
    removeTree(workspace);
  }
}

export async function train({ onPlan, ...given }: TrainOptions): Promise<TrainingJob> {
  const request = checkedRequest(given);
  const { directory } = request;
  checkSurvivesUpdate(directory);
  let plan = await resumed(request);
  const hadDirectory = existsSync(directory);
  /** The remedy is a run with other data or settings. */
  function fail(error: unknown): never {
    const isUseless = plan
      ? (error as { code?: string })?.code === 'too-little-text'
      : request.part !== undefined;
    if (!hadDirectory && isUseless) discardUnused(directory, plan !== undefined);
    throw error;
  }
  const { onReview } = request;
  let wasAsked = false;
  const watched: Pick<Request, 'onReview'> | undefined = onReview && {
    onReview(review, signal) {
      wasAsked = review.study !== undefined;
      return onReview(review, signal);
    },
  };
  plan ??= await withDeclaredSchema({ ...request, ...watched })
    .then((whole) => planNewRun(whole, directory))
    .then((run) => run.create())
    .catch(fail);
  onPlan?.(plan);
  const nodes = firstRendezvous(request, plan.task);
  const rendezvous = nodes.length > 0 && { bootstrap: [...(request.bootstrap ?? []), ...nodes] };
  const mapped = plan.classMap && { classMap: plan.classMap };
  // As an option, it would count as the owner's consent to a tag.
  const isUnasked = plan.memorize === false && request.memorize === undefined && !wasAsked;
  if (isUnasked) await saveChoices(directory, { memorize: false });
  const memorize = isUnasked ? undefined : (plan.memorize ?? request.memorize);
  const peer = await startPeer({ ...peerRequestOf(request), memorize, ...rendezvous, ...mapped }).catch(fail);
  const link = formatRunWord(await currentLink(directory));
  return { plan, link, peer: withFinish(peer, peer.finished.catch(fail)) };
}
