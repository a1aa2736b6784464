/** What starting with a form would do, from the dry runs of `train` and `join`. Nothing derived from the data is sent. */
import { isAbsolute } from 'node:path';
import { dataSettingsOf, type RunConfig, roleNeeds, sizesOfRun } from '@murmuration/base';
import { holdsClips, unitFieldOf } from '@murmuration/datasets';
import { modelNameOf } from '@murmuration/models';
import {
  audienceOf,
  checkAskedPrivacy,
  consentedNodes,
  type DataReview,
  type JoinPlan,
  lastStatus,
  leftOutWarnings,
  PeerError,
  parsePeerConfig,
  protectionWarnings,
  reviewInRun,
  settledPatterns,
} from '@murmuration/peer';
import { privateExamplesMin } from '@murmuration/recipe/presets';
import { openStore, readStore } from '@murmuration/store';
import { machineMemory } from '@murmuration/system';
import type { Following } from '../create/progress.ts';
import { checkedRequest, type PeerRequest } from '../create/request.ts';
import { badOption } from '../errors.ts';
import { parseRunLink } from '../join/parse-link.ts';
import { baseModelIn } from '../monitor/open-watch.ts';
import { firstRendezvous } from '../train/first-rendezvous.ts';
import { planJoin, planTraining } from '../train/open-training.ts';
import { termsOf } from '../train/recipes/terms.ts';
import { columnsFor, peerInitOf, savedIn } from '../train/start-peer.ts';
import { taskNameOf } from '../train/tasks/tasks.ts';
import { usualGuarantee } from './defaults.ts';
import { estimateJoin } from './estimate-join.ts';
import { followedExclusions } from './followed-exclusions.ts';
import type { Questions } from './questions.ts';
import { reviewClips } from './review-clips.ts';
import { reviewDevice } from './review-device.ts';
import { type FilesReview, reviewFiles } from './review-files.ts';
import { type Reading, requestOf, type StartForm, storedRun } from './start-form.ts';

interface RunReview extends Pick<DataReview, 'audience'>, Pick<JoinPlan, 'baseModel' | 'hasEnded'> {
  readonly name: string;
  /** Absent if the run's peers do not trust each other. */
  readonly trusted: RunConfig['trusted'];
  readonly contactsDht: boolean;
  /** Of the model, which each joining peer downloads from the others. */
  readonly downloadBytes: number;
  readonly hasModel: boolean;
  readonly isSpeech: boolean;
  readonly estimate?: { readonly seconds: number; readonly memoryBytes: number } | undefined;
  /** Why the data cannot be memorized. */
  readonly obstacle?: string | undefined;
  readonly warnings?: readonly string[];
}

export interface ReviewQuestions extends Questions {
  readonly reading: Reading;
}

export interface StartReview extends FilesReview, RunReview {
  /** The form's, on top of the saved choices that follow the data. */
  readonly reading: Reading;
  /** Replaces the form's, if unticked files have moved. */
  readonly exclude?: readonly string[] | undefined;
  /** Also present against the form's choice, if the run requires it or the data are protected already. */
  readonly privacy: PeerRequest['privacy'];
  readonly requiresPrivacy: boolean;
  readonly isTooSmallForPrivacy: boolean;
  readonly machineBytes: number;
  readonly device: Awaited<ReturnType<typeof reviewDevice>>;
}

/** `moved` reports the unticked paths that match no file. */
const isOfIdlePath = (warning: string): boolean => /^the pattern ([a-z]:)?[\\/]/i.test(warning);

const notText = (): Error =>
  badOption(
    'The home screen trains only language and speech models, without secure aggregation. This one needs the command line.',
  );

async function reviewNewRun({ model, name }: StartForm, base: PeerRequest): Promise<RunReview> {
  const request = checkedRequest({ ...base, model, name: name || undefined });
  if (!['fine-tune', 'speech'].includes(await taskNameOf(request))) throw notText();
  const { run, task, estimate, studyObstacle } = await planTraining(request);
  return {
    name: run.name,
    baseModel: model && isAbsolute(model) ? modelNameOf(model) : model,
    trusted: run.trusted,
    audience: audienceOf({ part: run.partOf, pool: run.pools, closed: termsOf(request).closed }),
    contactsDht: [...firstRendezvous(request, task), ...consentedNodes(request)].length > 0,
    downloadBytes: roleNeeds(sizesOfRun(run), 'training').downloadBytes,
    hasModel: true,
    isSpeech: task === 'speech',
    estimate,
    obstacle: studyObstacle,
  };
}

async function planChange(run: RunConfig, config: PeerRequest): Promise<JoinPlan> {
  const lapses = readStore(config.directory, (store) => leftOutWarnings(store, config));
  const store = openStore({ directory: config.directory, readOnly: true });
  const hasEnded = lastStatus(store)?.status.phase === 'ended';
  const review = await reviewInRun(config, run, store, store.runSecret).finally(() => store.close());
  return {
    run,
    review,
    baseModel: await baseModelIn(config.directory),
    hasEnded,
    memorize: config.memorize,
    warnings: [...lapses, ...(await protectionWarnings(config))],
  };
}

/** The request on top of what the peer has saved. */
function settledConfig(request: PeerRequest): PeerRequest {
  const [saved, { config }] = [savedIn(request.directory), peerInitOf(request)];
  return { ...saved, ...config, allow: saved.allow, ...settledPatterns(config, saved) };
}

async function reviewRun(form: StartForm, request: PeerRequest, textBytes: number): Promise<RunReview> {
  const stored = await storedRun(request.directory);
  const link = form.link ? parseRunLink(form.link) : undefined;
  const config = { ...settledConfig(request), ...(link && { bootstrap: [...link.peers] }) };
  const plan = link ? await planJoin(link, request) : stored && (await planChange(stored, config));
  if (!plan) return reviewNewRun(form, request);
  const { run, review, baseModel, hasEnded = false, warnings = [] } = plan;
  // The files were read without privacy units.
  if (link) checkAskedPrivacy(run, parsePeerConfig(config));
  if (!['text', 'speech'].includes(run.data.kind) || run.sites) throw notText();
  return {
    name: run.name,
    baseModel,
    hasEnded,
    trusted: run.trusted,
    audience: review.audience,
    contactsDht: consentedNodes(config).length > 0,
    downloadBytes: roleNeeds(sizesOfRun(run), 'training').downloadBytes,
    hasModel: Boolean(savedIn(request.directory).data?.length),
    isSpeech: run.data.kind === 'speech',
    estimate: run.data.kind === 'text' ? estimateJoin(plan, run.data.context, textBytes) : undefined,
    obstacle: review.obstacle,
    warnings: [...warnings, ...(review.warnings ?? [])],
  };
}

interface ReviewListeners extends Pick<Following, 'onProgress'> {
  onRead(share: number): void;
  /** Also before a failure, which an answer may repair. */
  onQuestions?(questions: ReviewQuestions): void;
}

/** The files are read first, so that a wrong folder costs no download. Throws as `planTraining` and `planJoin`. */
export async function reviewStart(
  given: StartForm,
  directory: string,
  { onProgress, onRead, onQuestions }: ReviewListeners,
): Promise<StartReview> {
  const { columns, problem } = await columnsFor(peerInitOf(requestOf(given, { directory })).config);
  const reading = { ...columns, ...given.reading };
  const exclude = await followedExclusions(given, settledConfig(requestOf(given, { directory })));
  const form = { ...given, reading, ...(exclude && { exclude }) };
  const config = settledConfig(requestOf(form, { directory }));
  const settings = dataSettingsOf(config);
  const device = reviewDevice(directory);
  // Only the run shows whether transcripts are meant as text.
  const seemsSpeech = holdsClips(form.data);
  const isProtected = (await protectionWarnings({ ...config, privacy: undefined })).length > 0;
  async function reviewWith(required: PeerRequest['privacy']): Promise<StartReview> {
    const privacy = required ?? (form.choice === 'privacy' ? usualGuarantee : undefined);
    const units = privacy ? unitFieldOf(privacy.unit) : undefined;
    const read = (isSpeech: boolean): Promise<FilesReview> =>
      isSpeech
        ? reviewClips(form.data, settings.field, onRead)
        : reviewFiles(form.data, { ...settings, units }, onRead, (questions) =>
            onQuestions?.({ ...questions, reading }),
          );
    const guessed = await read(seemsSpeech);
    const notices = problem ? [problem] : [];
    const request: PeerRequest = {
      ...requestOf(form, { directory, privacy }),
      onProgress: (progress) =>
        progress.kind === 'notice'
          ? notices.push(progress.warning ?? progress.message)
          : onProgress?.(progress),
    };
    const run = await reviewRun(form, request, guessed.textBytes);
    const files = run.isSpeech === seemsSpeech ? guessed : await read(run.isSpeech);
    const warnings = [...(files.warnings ?? []), ...(run.warnings ?? []), ...notices];
    return {
      ...files,
      ...run,
      reading,
      exclude,
      privacy,
      requiresPrivacy: Boolean(required),
      isTooSmallForPrivacy: files.documents < privateExamplesMin && !files.uncheckedFiles,
      machineBytes: machineMemory().bytes,
      device: await device,
      obstacle: request.memorize ? run.obstacle : undefined,
      warnings: [...new Set(warnings)].filter((text) => !isOfIdlePath(text)),
    };
  }
  return reviewWith(config.privacy ?? (isProtected ? usualGuarantee : undefined)).catch((error: unknown) => {
    if (!(error instanceof PeerError && error.code === 'privacy-asked')) throw error;
    return reviewWith({ ...usualGuarantee, ...(error.facts.asked as object) });
  });
}
