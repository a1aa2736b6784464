/** Runs one peer until its run ends or somebody stops it; tells what happens as JSON lines or as text. */
import { resolve } from 'node:path';
import { computeSettingsOf, noTextSettings } from '@murmuration/base';
import type { Page } from '@murmuration/page';
import {
  createPeer,
  type Peer,
  type PeerConfigInput,
  type PeerEvent,
  type PeerStatus,
  savedConfig,
} from '@murmuration/peer';
import { currentLink, formatRunWord, partOperations, type RunLink, settingsOf } from '@murmuration/run';
import { openStore, StoreError } from '@murmuration/store';
import { exitCodes } from '../exit-codes.ts';
import { printError } from '../print-error.ts';
import { checkTensorboardFolder } from '../tensorboard/check-folder.ts';
import { logToTensorboard } from '../tensorboard/log-peer.ts';
import { canRedraw } from '../terminal/live-view.ts';
import { logStalls } from '../terminal/log-stalls.ts';
import { tellNextSteps, tellStopped } from '../terminal/next-steps.ts';
import { createPeerLog } from '../terminal/peer-log.ts';
import { createPeerScreen } from '../terminal/peer-screen.ts';
import type { PeerView } from '../terminal/peer-view.ts';
import { stopOnSignals } from '../terminal/signals.ts';
import { commandLine } from '../words/command-line.ts';
import { limitsChangeOf } from '../words/limits-from-words.ts';
import { excessInWords } from '../words/limits-in-words.ts';
import { reachInWords } from '../words/reach-in-words.ts';
import { withSentence } from '../words/remedy.ts';
import { settledDataPaths } from './data-paths.ts';
import { dataSettingsIn, type PeerOptions } from './options.ts';
import { tlsOf } from './tls-options.ts';

/** Programs and scripts wait for the end of the command; people see that it goes on. */
const endsWithRun = ({ untilEnd, json }: PeerOptions): boolean =>
  untilEnd ?? (json || process.stdout.isTTY !== true);

/** Of `murmur train`, which prints the link with `--json`, too: whether it has just founded the run. */
interface PeerStart {
  readonly isNew: boolean;
}

/** Runs the peer that the options tell of: in the run of a link, or in that of its folder. */
export async function runPeer(options: PeerOptions, link?: RunLink, start?: PeerStart): Promise<void> {
  if (options.tensorboard) checkTensorboardFolder(options.tensorboard);
  if (options.data && options.observer === undefined && wasObserver(options.store))
    printError(
      'Warning: this peer does not train on --data, because --observer is saved. Pass --no-observer to train.',
    );
  const createView = canRedraw(process.stdout, process.env) ? createPeerScreen : createPeerLog;
  const view = options.json ? undefined : createView();
  let status: PeerStatus | undefined;
  const onEvent = (event: PeerEvent): void => {
    if (event.kind === 'status') status = event.status;
    if (view) view.show(event);
    else process.stdout.write(`${JSON.stringify(event)}\n`);
  };
  const { peers, ...run } = link ?? {};
  const opening = createPeer(
    {
      ...run,
      serves: !endsWithRun(options),
      limits: limitsChangeOf(options),
      privacyNewCohort: options.privacyNewCohort,
      privacySpent: options.privacySpent,
      config: { ...configOf(options), bootstrap: peers && [...peers] },
    },
    { onEvent },
  );
  // Whoever stops a peer that cannot start hears why it cannot.
  const stop = (): Promise<void> =>
    opening.then(
      (peer) => peer.stop(),
      () => undefined,
    );
  let running: Peer | undefined;
  const signals = stopOnSignals(stop, view?.tell, () => running?.isSaving === true);
  const peer = await opening;
  running = peer;
  const closeTensorboard = openTensorboard(peer, options, view);
  const excess = excessInWords(limitsChangeOf(options));
  if (excess) view?.tell(excess, 'warning');
  if (view || start) void tellLink(peer, options, view, start?.isNew ?? false);
  if (view) logStalls(peer, options.store, view);
  if (view) tellNextSteps(peer, view, { store: options.store, serves: !endsWithRun(options) });
  const page = view && options.page !== false ? showPage(peer, options, view) : undefined;
  if (options.whileStdinOpen) process.stdin.resume().once('end', () => void peer.stop());
  try {
    await peer.finished;
    if (view && status) await tellStopped(status, view, options.store);
  } finally {
    await peer.stop();
    await closeTensorboard?.();
    await page?.close();
    signals.dispose();
    view?.close();
  }
  // Also after a signal: a peer runs until it is stopped, and has saved everything.
  process.exitCode = exitCodes.success;
}

/** `createPeer` reports a data directory that cannot be opened. */
function wasObserver(directory: string): boolean {
  try {
    const store = openStore({ directory, readOnly: true });
    const { role } = savedConfig(store);
    store.close();
    return role === 'observer';
  } catch (error) {
    if (error instanceof StoreError) return false;
    throw error;
  }
}

/** What the command line does not say is as it was the last time. */
const configOf = (options: PeerOptions): PeerConfigInput => ({
  directory: options.store,
  nickname: options.nickname === false ? null : options.nickname,
  data: options.data && settledDataPaths(options.data),
  // The saved text settings describe the saved data, not these.
  ...(options.data && noTextSettings),
  ...dataSettingsIn(options),
  evaluate:
    options.evaluate === false ? [] : options.evaluate && settledDataPaths(options.evaluate, '--evaluate'),
  listen: options.listen,
  announce: options.announce,
  tls: tlsOf(options),
  privacy: options.privacy === false ? null : options.privacy,
  privacyUnits: options.privacyUnits,
  ...computeSettingsOf(options),
  trainer: options.trainer === false ? null : options.trainer,
  // It is said of this trainer, and not of that of the last time.
  launch: options.launch ?? (options.trainer === undefined ? undefined : null),
  archive: options.archive,
  patience: options.patience === false ? null : options.patience,
  role: options.observer === undefined ? undefined : options.observer ? 'observer' : 'guest',
  allow: options.allow === false ? null : options.allow && resolve(options.allow),
  mdns: options.mdns,
  dht: options.dht,
});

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
      const { openOwnPage } = await import('../page/open-page.ts');
      const page = await openOwnPage({ store, peer, ...(place || {}) });
      // Others may read a log, and whoever has the address may do what the page offers.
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

/** A run that was founded a moment ago has a link at once. Any other may lead nowhere before the peer has entered the run. */
async function tellLink(
  peer: Peer,
  { store, json }: PeerOptions,
  view: PeerView | undefined,
  isNew: boolean,
): Promise<void> {
  const opened = new Promise<void>((resolve) => {
    const stopListening = peer.on(({ kind }) => {
      if (kind !== 'opened' && kind !== 'keeping') return;
      stopListening();
      resolve();
    });
  });
  if (!isNew) await opened;
  const isPart = (await settingsOf(store)).partOf !== undefined;
  // Its keeper starts later, and has the addresses for the model's link.
  if (isPart) await opened;
  const link = await currentLink(store);
  /** Only from `murmur train` and `murmur part found`: the link that other peers join with. */
  if (json) console.log(JSON.stringify({ kind: 'link', link: formatRunWord(link) }));
  const modelLink = isPart && (await partOperations()).modelLinkIn(store);
  /** Only from `murmur part found`: the link with which others use the model and add parts. */
  if (json && modelLink) console.log(JSON.stringify({ kind: 'model-link', link: modelLink }));
  if (modelLink) {
    view?.tell('others can use the model and add parts with this link:');
    view?.give(modelLink);
  }
  view?.tell(
    modelLink
      ? 'others can join the training of this part with this link:'
      : 'others can join with this link:',
  );
  view?.give(formatRunWord(link));
  const hint = reachInWords(link.reach);
  if (hint) view?.tell(hint);
}
