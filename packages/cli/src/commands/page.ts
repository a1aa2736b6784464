import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from '@murmuration/page';
import { acceptAmendment, formatRunWord, settingsOf } from '@murmuration/run';
import { badOption, exitCodes, stopOnSignals } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { printError } from '../print-error.ts';
import { openInBrowser } from '../terminal/open-in-browser.ts';
import { whileSaying } from '../terminal/timed-line.ts';
import { readLinkArguments } from './join.ts';
import { type Listening, parseListening } from './listening.ts';
import { collectListening, withStore } from './options.ts';
import { tellRendezvous } from './tell-rendezvous.ts';

interface PageOptions {
  readonly store: string;
  readonly listen?: Listening;
  readonly peerListen?: string[];
  /** Absent: only for a link that names nobody. */
  readonly mdns?: boolean;
  readonly open: boolean;
  readonly about?: string;
  readonly publishLink?: boolean;
  readonly home?: boolean;
  readonly detach?: boolean;
  readonly worker?: boolean;
}

const howToPublish =
  "The dashboard does not show the run's link.\nTo let every visitor join, pass --publish-link.";
const cannotPublish =
  'Warning: ignoring --publish-link. It needs a run with --pool or --strangers,\nand without --closed.';

async function untilStopped(close: () => Promise<void>): Promise<void> {
  const closed = Promise.withResolvers<void>();
  const signals = stopOnSignals(() => close().then(closed.resolve, closed.reject));
  await closed.promise;
  signals.dispose();
  process.exitCode = exitCodes.success;
}

function refusePublicOptions({ peerListen, mdns, about, publishLink }: PageOptions): void {
  if (peerListen || mdns !== undefined)
    throw badOption(
      `${peerListen ? '--peer-listen' : mdns ? '--mdns' : '--no-mdns'} requires a run link. To configure your own peer, use \`murmur start\`.`,
    );
  if (about !== undefined || publishLink)
    throw badOption(
      `${publishLink ? '--publish-link needs' : '--about describes'} a public dashboard. Pass a run link, without --home.`,
    );
}

async function showOwn({ store, listen, open }: PageOptions): Promise<void> {
  const { openOwnPage, servedPage } = await import('@murmuration/page');
  const found = await servedPage(store);
  const isThere = found !== undefined && (!listen || new URL(found).host === `${listen.host}:${listen.port}`);
  const served = isThere ? found : undefined;
  const page = served ? undefined : await openOwnPage({ store, ...listen });
  const address = served ?? page?.address ?? '';
  // Whoever reads the address may send a signal at once.
  const stopped = page && untilStopped(() => page.close());
  console.log(address);
  if (open && process.stdout.isTTY) openInBrowser(address);
  await stopped;
}

/**
 * Follows a run that this machine does not train in, for everybody who can reach the page. Nobody needs to reach its peer,
 * which opens no port of its own unless it is told to.
 */
async function showRun(
  words: readonly string[],
  { listen, peerListen = [], mdns, about, publishLink = false }: PageOptions,
): Promise<void> {
  const { peers, ...link } = readLinkArguments(words);
  const { createPeer } = await import('@murmuration/peer');
  const { createPage, takesStrangers } = await import('@murmuration/page');
  const { removeTree } = await import('@murmuration/system');
  const directory = mkdtempSync(join(tmpdir(), 'murmur-page-'));
  const peer = await createPeer({
    ...link,
    serves: true,
    config: {
      directory,
      role: 'observer',
      bootstrap: [...peers],
      listen: peerListen,
      mdns: mdns ?? peers.length === 0,
      rendezvous: await tellRendezvous({ peers }, mdns),
    },
  });
  const opened = Promise.withResolvers<boolean>();
  peer.on((event) => {
    if (event.kind === 'opened') opened.resolve(true);
    if (event.kind !== 'amendment-pending') return;
    // The directory is a temporary copy, so nothing is lost with its rounds.
    if (event.needs === 'consent')
      acceptAmendment({ directory, confirm: async () => true }).catch((error: Error) =>
        printError(error.message),
      );
    else
      printError(
        event.problem ??
          'The dashboard cannot follow the run: an amendment has replaced its link. Ask the founders for the new one, and start `murmur page` with it.',
      );
  });
  const signals = stopOnSignals(
    () => peer.stop(),
    undefined,
    () => peer.isSaving === true,
  );
  let page: Page | undefined;
  try {
    const isOpen = await whileSaying('looking for peers of the run', () =>
      Promise.race([opened.promise, peer.finished.then(() => false)]),
    );
    if (isOpen) {
      const isPublishable = !link.secret && takesStrangers(await settingsOf(directory));
      if (isPublishable !== publishLink) console.error(publishLink ? cannotPublish : howToPublish);
      const published = publishLink ? { ...link, peers } : undefined;
      page = await createPage({ directory, ...listen, isPublic: true, about, link: published });
      console.log(page.address);
    }
    await peer.finished;
  } finally {
    await page?.close();
    await peer.stop();
    signals.dispose();
    removeTree(directory);
  }
  process.exitCode = exitCodes.success;
}

async function show(words: readonly string[], options: PageOptions, command: Command): Promise<void> {
  const { store, home, worker } = options;
  if (worker && home) return (await import('../home/job-process.ts')).runJob();
  if (worker) return (await import('@murmuration/page')).runTasks(store);
  if (words.length > 0 && !home) return showRun(words, options);
  refusePublicOptions(options);
  const hasRun = command.getOptionValueSource('store') !== 'default' || existsSync(store);
  if (hasRun && !home) return showOwn(options);
  const link = words.length > 0 ? formatRunWord(readLinkArguments(words)) : undefined;
  return (await import('../home/launch.ts')).launchHome({ ...options, link });
}

export function addPage(program: Command): void {
  withStore(program.command('page'))
    .argument(
      '[link...]',
      'run to follow as an observer; anyone who reaches that dashboard can view it (default: the run in ' +
        '--store)',
    )
    .description(
      'Open the web dashboard of your own peer, or serve a public dashboard of any run. Where there is no run, open the home screen, which starts and joins runs.',
    )
    .addOption(
      new Option('--home', 'open the home screen in any case; a link fills its form').conflicts('store'),
    )
    .addOption(
      new Option('--detach', 'keep the home screen running in the background, until its Quit').implies({
        home: true,
      }),
    )
    .addOption(
      new Option(
        '--listen <address>',
        'port or host:port of the dashboard (default: 127.0.0.1:7645)',
      ).argParser(parseListening),
    )
    .option('--no-open', 'print the address without opening a browser')
    .option(
      '--peer-listen <address>',
      'with a link: accept peer connections on this TCP port or multiaddr; repeatable (default: ' +
        'outbound connections only)',
      collectListening,
    )
    .option(
      '--mdns',
      'with a link: discover peers on the local network with mDNS (default only if the link has no ' +
        'addresses)',
    )
    .option('--no-mdns', 'with a link: disable mDNS and rendezvous')
    .option('--about <text>', 'with a link: what the run is for, shown to visitors')
    .option(
      '--publish-link',
      'with a link: show it, so that every visitor can join an open run with --pool or --strangers',
    )
    .addOption(new Option('--worker', 'run tasks for the dashboard of the parent process').hideHelp())
    .addHelpText(
      'after',
      `
Examples:
  murmur page                                 # start or join a run
  murmur page --store my-run                  # your peer, running or not
  murmur page murmur1… --listen 0.0.0.0:8080  # public: read-only, no key`,
    )
    .action(show);
}
