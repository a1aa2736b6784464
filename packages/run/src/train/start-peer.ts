import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { describeIssues, problemOfFields, replacingFields } from '@murmuration/base';
import {
  createPeer,
  type FollowedColumns,
  followColumns,
  type JoinPlan,
  type Peer,
  type PeerConfigInput,
  PeerError,
  type PeerInit,
  type PeerLimits,
  parsePeerConfig,
  previewJoin,
  rendezvousOf,
  savedConfig,
} from '@murmuration/peer';
import { readStore, StoreError } from '@murmuration/store';
import { expandHome } from '@murmuration/system';
import { attachPrefix, jobFolderOf } from '@murmuration/trainer';
import * as z from 'zod';
import { settledDataPaths } from '../create/data-paths.ts';
import { notify, warn } from '../create/progress.ts';
import type { PeerRequest } from '../create/request.ts';
import { badOption } from '../errors.ts';
import type { RunLink } from '../join/run-link.ts';
import { memorizingNotices } from './memorizing-notices.ts';

/** `createPeer` reports a data directory that cannot be opened. */
export function savedIn(directory: string): Partial<PeerConfigInput> {
  try {
    return readStore(directory, savedConfig);
  } catch (error) {
    if (error instanceof StoreError) return {};
    throw error;
  }
}

const limitKeys = [
  'memoryBytesMax',
  'diskBytesMax',
  'upBytesPerSecond',
  'downBytesPerSecond',
  'hours',
  'whenIdle',
  'onBattery',
] as const satisfies readonly (keyof PeerLimits)[];

/** What `createPeer` does not check. A misspelled limit would limit nothing. */
const unchecked = z
  .object({
    limits: z.partialRecord(z.enum(limitKeys), z.unknown()),
    fork: z.boolean(),
    discardUnsent: z.boolean(),
    handsOver: z.boolean(),
    signal: z.instanceof(AbortSignal),
    onProgress: z.function(),
    onEvent: z.function(),
    onReview: z.function(),
    confirmData: z.boolean(),
    data: z.array(z.string()).min(1),
  })
  .partial();

/** With absolute paths, since the peer saves them. Throws for an unknown or invalid option, and for missing data. */
export function peerInitOf(request: PeerRequest): PeerInit {
  const {
    serves,
    handsOver,
    limits = {},
    confirmData,
    privacyNewCohort,
    privacySpent,
    fork,
    discardUnsent,
    signal,
    onProgress,
    onEvent,
    onSend,
    onReview,
    ...given
  } = request;
  const { error } = unchecked.safeParse(request);
  if (error) throw badOption(`Invalid request: ${describeIssues(error, request)}`);
  const problem = problemOfFields(given);
  if (problem) throw badOption(problem);
  rendezvousOf(parsePeerConfig(given));
  const { data, evaluate, allow, tls, launch, trainer } = given;
  const jobFolder = jobFolderOf(trainer);
  const config = {
    ...given,
    ...replacingFields(given),
    ...(data && { data: settledDataPaths(data) }),
    // The saved launcher belongs to the saved trainer.
    ...(trainer !== undefined && { launch: launch ?? null }),
    // A job has its own data, so it replaces the saved ones.
    ...(jobFolder && {
      trainer: trainer?.with(0, attachPrefix + resolve(expandHome(jobFolder, homedir()))),
      data: data ?? [],
    }),
    evaluate: evaluate && settledDataPaths(evaluate, '--evaluate'),
    allow: allow && resolve(allow),
    tls: tls && { cert: resolve(tls.cert), ...(tls.key && { key: resolve(tls.key) }) },
  };
  return {
    ...(serves !== undefined && { serves }),
    handsOver,
    limits,
    confirmData,
    privacyNewCohort,
    privacySpent,
    fork,
    discardUnsent,
    config,
  };
}

export async function columnsFor(config: PeerConfigInput): Promise<FollowedColumns> {
  try {
    return await readStore(config.directory, (store) => followColumns(store, config));
  } catch (error) {
    if (error instanceof StoreError) return {};
    throw error;
  }
}

/** With the saved columns and speaker that apply to its data. Also throws `PeerError` `restriction-lapsed`. */
export async function settledInitOf(request: PeerRequest): Promise<PeerInit> {
  const init = peerInitOf(request);
  const { columns, problem } = init.config.data ? await columnsFor(init.config) : {};
  if (problem) throw new PeerError(problem, { code: 'restriction-lapsed' });
  return { ...init, config: { ...init.config, ...columns } };
}

/** Lets `peer.finished` include more work. Its failure is no unhandled rejection. */
export function withFinish(peer: Peer, finished: Promise<void>): Peer {
  finished.catch(() => undefined);
  return Object.assign(peer, { finished });
}

const linkedInit = (request: PeerRequest, { peers }: RunLink): Promise<PeerInit> =>
  settledInitOf({ ...request, bootstrap: [...peers, ...(request.bootstrap ?? [])] });

export const planPeer = async (request: PeerRequest, link: RunLink): Promise<JoinPlan> =>
  previewJoin({
    ...(await linkedInit(request, link)),
    ...link,
    signal: request.signal,
    onSend: request.onSend,
  });

/** Starts a peer in the run of a link, or of its directory. It has stopped, and saved everything, when `finished` settles. */
export async function startPeer(request: PeerRequest, link?: RunLink): Promise<Peer> {
  const { signal, data, role, directory } = request;
  const init = await (link ? linkedInit(request, link) : settledInitOf(request));
  const saved = savedIn(directory);
  if (data && role === undefined && saved.role === 'observer')
    warn(
      request,
      'this peer does not train on --data, because --observer is saved. Pass --no-observer to train.',
    );
  signal?.throwIfAborted();
  const peer = await createPeer({ ...link, ...init }, request);
  if (request.discardUnsent)
    notify(request, 'Note: unsent training is discarded. This peer resumes from the shared model.');
  peer.on(memorizingNotices(request, saved));
  const aborted = Promise.withResolvers<void>();
  const onAbort = (): void => aborted.resolve();
  if (signal?.aborted) onAbort();
  signal?.addEventListener('abort', onAbort);
  const finished = Promise.race([peer.finished, aborted.promise]).finally(() => {
    signal?.removeEventListener('abort', onAbort);
    return peer.stop();
  });
  return withFinish(peer, finished);
}
