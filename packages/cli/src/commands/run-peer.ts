import { withSentence } from '@murmuration/base';
import type { Page } from '@murmuration/page';
import { type Peer, type PeerEvent, type PeerStatus, savePeer } from '@murmuration/peer';
import {
  currentLink,
  formatRunWord,
  limitsChangeOf,
  type PeerRequest,
  partOperations,
  reviewOperations,
  settingsOf,
  type TrainingPlan,
} from '@murmuration/run';
import { commandLine, exitCodes, type SignalWatch, stopOnSignals } from '@murmuration/system/command';
import { printError } from '../print-error.ts';
import { checkTensorboardFolder } from '../tensorboard/check-folder.ts';
import { logToTensorboard } from '../tensorboard/log-peer.ts';
import { askForSpeaker, askToMemorize, canAsk } from '../terminal/data-review.ts';
import { canRedraw } from '../terminal/live-view.ts';
import { logStalls } from '../terminal/log-stalls.ts';
import { nextEvent, tellNextSteps, tellStopped } from '../terminal/next-steps.ts';
import { createPeerLog } from '../terminal/peer-log.ts';
import { createPeerScreen } from '../terminal/peer-screen.ts';
import { type HeldView, type PeerView, withHold } from '../terminal/peer-view.ts';
import { createPreparationView, withPreparation } from '../terminal/preparation-view.ts';
import { endedWarning } from '../words/absence-in-words.ts';
import { excessInWords } from '../words/limits-in-words.ts';
import { invitationNotes, reachInWords } from './invitation-notes.ts';
import type { PeerOptions } from './options.ts';
import { peerRequestOf } from './peer-request.ts';

interface StartedPeer {
  readonly peer: Peer;
  /** Of `murmur train`, which prints the link with `--json`, too. */
  readonly plan?: TrainingPlan;
}

/** Starts a peer with the library. Calls `onPrepared` before it, and before printing anything. */
type PeerStart = (request: PeerRequest, onPrepared: () => void) => Promise<StartedPeer>;

/** Logs are passed on, so only a terminal shows the owner's text, the dashboard's address, and a secret link again. */
const withoutPreview = (event: PeerEvent): PeerEvent =>
  event.kind === 'documents' ? { ...event, beginning: '' } : event;

const linkCommand = (store: string): string => commandLine(['link', '--store', store]);

export async function runPeer(options: PeerOptions, start: PeerStart): Promise<void> {
  if (options.tensorboard) checkTensorboardFolder(options.tensorboard);
  const request = peerRequestOf(options);
  const createView = canRedraw(process.stdout) ? createPeerScreen : createPeerLog;
  let view: HeldView | undefined;
  let status: PeerStatus | undefined;
  const onEvent = (told: PeerEvent): void => {
    const event = process.stdout.isTTY && !options.json ? told : withoutPreview(told);
    if (event.kind === 'status') status = event.status;
    const news = preparation.withoutShown(event);
    if (!view) process.stdout.write(`${JSON.stringify(event)}\n`);
    else if (news) view.show(news);
  };
  const stopping = new AbortController();
  const preparation = createPreparationView(stopping);
  let running: Peer | undefined;
  let signals: SignalWatch | undefined;
  function onPrepared(): void {
    preparation.close();
    view = options.json ? undefined : withHold(createView());
    signals = stopOnSignals(
      () => stopping.abort(),
      view?.tell,
      () => running?.isSaving === true,
    );
  }
  const onReview: PeerRequest['onReview'] = (review, signal) => {
    preparation.clear();
    const ask = (): Promise<boolean> => askToMemorize(review, signal, Boolean(options.privacy));
    return view ? view.hold(ask) : ask();
  };
  const onProgress: PeerRequest['onProgress'] = (progress) => {
    // Standard error would tear the lines that are redrawn.
    if (progress.kind === 'notice' && view && createView === createPeerScreen) view.tell(progress.message);
    else preparation.following.onProgress(progress);
  };
  async function questions(signal: AbortSignal): Promise<Pick<PeerRequest, 'onReview' | 'speaker'>> {
    if (!canAsk(options)) return {};
    const { unknownSpeakers } = await reviewOperations();
    // The start reports what is wrong with the data.
    const names = await unknownSpeakers(request).catch(() => []);
    const speaker = names.length > 0 && (await askForSpeaker(names, signal));
    return { onReview, ...(speaker && { speaker }) };
  }
  const { peer, plan } = await withPreparation(
    async ({ signal = stopping.signal }) =>
      start({ ...request, signal, onProgress, onEvent, ...(await questions(signal)) }, onPrepared),
    preparation,
  );
  running = peer;
  const save = (): void => {
    view?.tell('SIGUSR1: saving a checkpoint');
    savePeer(peer);
  };
  process.on('SIGUSR1', save);
  const closeTensorboard = openTensorboard(peer, options, view);
  const excess = excessInWords(limitsChangeOf(options));
  if (excess) view?.tell(excess, 'warning');
  if (view || plan) void tellLink(peer, options, view, plan !== undefined && plan.task !== 'resume');
  if (view) offerOwnLink(peer, options.store, view);
  if (view) logStalls(peer, options.store, view);
  if (view) tellNextSteps(peer, view, { store: options.store, serves: request.serves === true });
  const page = view && options.page !== false ? showPage(peer, options, view) : undefined;
  if (options.whileStdinOpen) process.stdin.resume().once('end', () => void peer.stop());
  try {
    await peer.finished;
    if (view && status) await tellStopped(status, view, options.store);
  } finally {
    process.off('SIGUSR1', save);
    await closeTensorboard?.();
    await page?.close();
    signals?.dispose();
    view?.close();
  }
  // Also after a signal: a peer runs until it is stopped, and has saved everything.
  process.exitCode = exitCodes.success;
}

function openTensorboard(
  peer: Peer,
  { store: directory, tensorboard: folder }: PeerOptions,
  view: PeerView | undefined,
): (() => Promise<void>) | undefined {
  const warn = (line: string): void => (view ? view.tell(line, 'warning') : printError(`Warning: ${line}`));
  return folder === undefined ? undefined : logToTensorboard(peer, { folder, directory, warn });
}

/** Opens the page when the peer has entered the run: before, there is nothing to see. */
function showPage(peer: Peer, { store, page: place }: PeerOptions, view: PeerView): Pick<Page, 'close'> {
  let opened: Promise<Page | undefined> | undefined;
  const stopListening = peer.on(({ kind }) => {
    if (kind !== 'opened') return;
    stopListening();
    opened = open();
  });
  async function open(): Promise<Page | undefined> {
    try {
      const { openOwnPage } = await import('@murmuration/page');
      const page = await openOwnPage({ store, peer, ...(place || {}) });
      if (process.stdout.isTTY) {
        view.tell('dashboard:');
        view.give(page.address);
      } else view.tell(`to open the dashboard: ${commandLine(['page', '--store', store])}`);
      return page;
    } catch (error) {
      view.tell(
        withSentence(
          `the dashboard did not start: ${(error as Error).message}`,
          'Pass --page with another port, or --no-page.',
        ),
        'warning',
      );
      return undefined;
    }
  }
  return {
    async close() {
      stopListening();
      await (await opened)?.close();
    },
  };
}

/** A peer that reaches nobody may be reachable itself. */
function offerOwnLink(peer: Peer, store: string, view: PeerView): void {
  const stopListening = peer.on(async (event) => {
    if (event.kind !== 'isolated' || !event.hasPublicAddress) return;
    stopListening();
    const link = await currentLink(store);
    const advice =
      'this peer has a public address. If its port is open, ask the founder to stop its peer and run `murmur join` with';
    if (link.secret && !process.stdout.isTTY)
      return view.tell(`${advice} the link of: ${linkCommand(store)}`);
    view.tell(`${advice} this link:`);
    view.give(formatRunWord(link));
  });
}

/** A run that was founded a moment ago has a link at once. Any other may lead nowhere before the peer has entered the run. */
async function tellLink(
  peer: Peer,
  { store, json }: PeerOptions,
  view: PeerView | undefined,
  isNew: boolean,
): Promise<void> {
  const opened = nextEvent(peer, ({ kind }) => kind === 'opened' || kind === 'keeping');
  if (!isNew) await opened;
  const run = await settingsOf(store);
  const { partOf, founders } = run;
  const isPart = partOf !== undefined;
  // Its keeper starts later, and has the addresses for the model's link.
  if (isPart) await opened;
  const link = await currentLink(store);
  const notes = view ? await invitationNotes(store) : [];
  // The founders may have replaced the secret while this peer was offline.
  const works = ({ connected, amendment }: PeerStatus): boolean =>
    connected > 0 && amendment?.needs !== 'link';
  if (view && link.secret && !isPart && !founders.includes(peer.id) && !works(peer.status()))
    await nextEvent(peer, (event) => event.kind === 'status' && works(event.status));
  const isShown = isNew || !link.secret || (process.stdout.isTTY && !json);
  /** Only from `murmur train` and `murmur part found`: the link that other peers join with. A secret link is printed only when the run is created. */
  if (json && isShown) console.log(JSON.stringify({ kind: 'link', link: formatRunWord(link) }));
  const modelLink = isPart && isShown && (await partOperations()).modelLinkIn(store);
  /** Only from `murmur part found`: the link with which others use the model and add parts. */
  if (json && modelLink) console.log(JSON.stringify({ kind: 'model-link', link: modelLink }));
  if (modelLink) {
    view?.tell('others can use the model and add parts with this link:');
    view?.give(modelLink);
  }
  if (isShown) {
    view?.tell(`others can join ${modelLink ? 'the training of this part ' : ''}with this link:`);
    view?.give(formatRunWord(link));
  } else view?.tell(`to print the link for others: ${linkCommand(store)}`);
  const hint = reachInWords(link);
  if (hint) view?.tell(hint);
  for (const line of notes) view?.tell(line);
  if (peer.status().phase === 'ended') view?.tell(endedWarning(run));
}
