/** Runs one task of the home screen. It stops cleanly when its input closes, also after a crash of its parent. */
import { once } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import {
  type Activity,
  activityEveryMs,
  inHomeWords,
  type JobNews,
  problemOf,
  type Task,
} from '@murmuration/page';
import type { PeerEvent } from '@murmuration/peer';
import {
  leave,
  type PeerRequest,
  type Progress,
  reviewOperations,
  settledDataPaths,
  startPeer,
} from '@murmuration/run';
import { exitCodes, stopOnSignals } from '@murmuration/system/command';
import { createPeerLog } from '../terminal/peer-log.ts';
import { createNotices } from './notices.ts';

const send = (news: JobNews): Promise<unknown> => new Promise((resolve) => process.send?.(news, resolve));

let shown: { readonly kind?: Activity['kind'] | undefined; readonly timeMs: number } = { timeMs: 0 };

function show(activity: Activity | null): void {
  const timeMs = performance.now();
  if (activity?.kind === shown.kind && timeMs - shown.timeMs < activityEveryMs) return;
  shown = { kind: activity?.kind, timeMs };
  void send({ activity });
}

const showDownload = (bytes: number, totalBytes: number): void =>
  show(
    bytes < totalBytes
      ? { kind: 'downloading', share: bytes / totalBytes, totalBytes }
      : { kind: 'preparing' },
  );

function onProgress(progress: Progress): void {
  if (progress.kind === 'download') showDownload(progress.bytes, progress.totalBytes);
  else if ('share' in progress) show({ kind: 'preparing' });
}

function onEvent(event: PeerEvent): void {
  if (event.kind === 'waiting') show({ kind: 'connecting' });
  if (event.kind === 'fetching' || event.kind === 'downloading') showDownload(event.bytes, event.size);
  if (event.kind === 'reading') show({ kind: 'reading', share: event.doneBytes / (event.totalBytes || 1) });
  if (['documents', 'opened', 'installed', 'certified', 'data-unusable'].includes(event.kind)) show(null);
  if (event.kind === 'documents') void send({ problem: null });
  if (event.kind === 'data-unusable')
    void send({
      problem: {
        code: event.code === 'restriction-lapsed' ? 'other' : 'text',
        message: inHomeWords(event.reason),
      },
    });
}

async function review({ form, store }: Task & { kind: 'review' }, signal: AbortSignal): Promise<void> {
  signal.addEventListener('abort', () => process.exit());
  const { reviewStart } = await reviewOperations();
  const onRead = (share: number): void =>
    show(share < 1 ? { kind: 'reading', share } : { kind: form.link ? 'connecting' : 'preparing' });
  const {
    files,
    warnings = [],
    obstacle,
    ...rest
  } = await reviewStart(form, store, {
    onProgress,
    onRead,
    onQuestions: (questions) => void send({ questions }),
  });
  await send({
    review: {
      ...rest,
      files: files.map((file) => (file.reason ? { ...file, reason: inHomeWords(file.reason) } : file)),
      warnings: warnings.map(inHomeWords),
      obstacle: obstacle && inHomeWords(obstacle),
    },
  });
}

async function train({ form, store, privacy }: Task & { kind: 'peer' }, signal: AbortSignal): Promise<void> {
  const { savedForm, startWith } = await reviewOperations();
  let unsaved = form && settledDataPaths(form.data);
  let isOpen = false;
  /** A peer saves its options once they have proved to work. */
  function noteSaving({ kind }: PeerEvent): void {
    isOpen ||= kind === 'opened';
    if (!unsaved || !isOpen || kind !== 'status' || !isDeepStrictEqual(savedForm(store).data, unsaved))
      return;
    unsaved = undefined;
    void send({ hasSavedForm: true });
  }
  const log = createPeerLog();
  const note = createNotices((notices) => void send({ notices }));
  const request: PeerRequest = {
    directory: store,
    serves: true,
    handsOver: true,
    privacy,
    signal,
    onProgress(progress) {
      onProgress(progress);
      if (progress.kind === 'notice') note(progress);
    },
    onEvent(event) {
      log.show(event);
      onEvent(event);
      note(event);
      noteSaving(event);
    },
  };
  const peer = await (form ? startWith(form, request) : startPeer(request));
  await peer.finished.finally(() => log.close());
}

export async function runJob(): Promise<void> {
  const stopping = new AbortController();
  const { signal } = stopping;
  // Without its parent, the process would otherwise end before the checkpoint.
  process.removeAllListeners('disconnect');
  for (const output of [process.stdout, process.stderr])
    output.removeAllListeners('error').on('error', () => undefined);
  process.stdin.resume().once('close', () => stopping.abort());
  // A terminal's Ctrl-C reaches this process too. Its parent kills it if it hangs.
  stopOnSignals(
    () => stopping.abort(),
    undefined,
    () => true,
  );
  try {
    void send({});
    const [task] = (await once(process, 'message', { signal })) as [Task];
    if (task.kind === 'review') await review(task, signal);
    else if (task.kind === 'peer') await train(task, signal);
    else await leave({ directory: task.store, signal });
    process.exitCode = exitCodes.success;
  } catch (error) {
    if (signal.aborted) return;
    await send({ problem: problemOf(error) });
    throw error;
  } finally {
    process.stdin.removeAllListeners('close').destroy();
  }
}
