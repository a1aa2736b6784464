/** Each user has one home screen. Its process locks a folder, in which a second launch finds the address. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { request } from 'node:http';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { second } from '@murmuration/base';
import {
  addressOf,
  createHome,
  forgetKey,
  homeActions,
  launchMs,
  launchPollMs,
  noteAddress,
  RunList,
} from '@murmuration/page';
import { stateFolder } from '@murmuration/peer';
import { lockFolder, processUsing, StoreError } from '@murmuration/store';
import { CliError, entryFile, exitCodes, stopOnSignals } from '@murmuration/system/command';
import type { Listening } from '../commands/listening.ts';
import { openInBrowser } from '../terminal/open-in-browser.ts';

interface LaunchOptions {
  readonly listen?: Listening;
  readonly open: boolean;
  readonly detach?: boolean;
  /** Fills the form. */
  readonly link: string | undefined;
}

const applicationData = (name: string): string =>
  join(stateFolder(process.env, process.platform, homedir()), 'murmuration', name);

/** Resolves after Quit or a signal, and at once if another process serves. */
async function serve(folder: string, { listen }: LaunchOptions): Promise<void> {
  let lock: ReturnType<typeof lockFolder>;
  try {
    lock = lockFolder(folder);
  } catch (error) {
    if (error instanceof StoreError && error.code === 'locked') return;
    throw error;
  }
  noteAddress(folder, '');
  const runs = new RunList(applicationData('runs'));
  const quit = Promise.withResolvers<void>();
  const home = await createHome({
    ...listen,
    actions: homeActions(runs, join(folder, 'new'), quit.resolve),
    dashboardOf: (id) => runs.get(id).dashboard(),
  });
  const signals = stopOnSignals(quit.resolve, undefined, () => true);
  // Its launcher may have gone.
  process.stderr.on('error', () => undefined);
  noteAddress(folder, home.address);
  await quit.promise;
  forgetKey(folder, home.address);
  await home.close();
  await runs.close();
  lock.release();
  signals.dispose();
  process.exitCode = exitCodes.success;
}

/** Rejects with what the process has printed, if it fails. */
function serveDetached({ listen }: LaunchOptions, signal: AbortSignal): Promise<void> {
  const host = listen?.host.includes(':') ? `[${listen.host}]` : listen?.host;
  const words = [
    entryFile,
    'page',
    '--home',
    '--no-open',
    ...(listen ? ['--listen', `${host}:${listen.port}`] : []),
  ];
  const child = spawn(process.execPath, words, {
    cwd: homedir(),
    detached: true,
    windowsHide: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let printed = '';
  child.stderr.on('data', (text: Buffer) => {
    printed += text;
  });
  child.unref();
  signal.addEventListener('abort', () => child.stderr.destroy());
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('close', (code) => {
      if (code === 0) resolve();
      else reject(new CliError(printed.replace(/^murmur: /, '').trim(), { code: 'process-failed' }));
    });
  });
}

/** Without the global agent, which may use a proxy. */
async function ticketFor({ origin, hash }: URL, link = ''): Promise<string> {
  const headers = { authorization: `Bearer ${hash.slice(1)}` };
  const signal = AbortSignal.timeout(launchMs);
  const [response] = await once(
    request(`${origin}/ticket/${link}`, { method: 'POST', headers, agent: false, signal }).end(),
    'response',
  );
  if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`);
  return origin + ((await json(response)) as { path: string }).path;
}

export async function launchHome(options: LaunchOptions): Promise<void> {
  const { open, detach, link } = options;
  const folder = applicationData('home');
  for (const each of [folder, applicationData('runs')]) mkdirSync(each, { recursive: true, mode: 0o700 });
  const launched = new AbortController();
  const failure = Promise.withResolvers<never>();
  let cause = 'it has not started';
  let served: Promise<void> | undefined;
  for (const untilMs = performance.now() + launchMs; performance.now() < untilMs;) {
    const isServed = processUsing(folder) !== undefined;
    if (!isServed && !served) {
      served = detach ? serveDetached(options, launched.signal) : serve(folder, options);
      served.catch(failure.reject);
    }
    await Promise.race([failure.promise, new Promise((resolve) => setTimeout(resolve, launchPollMs))]);
    const address = isServed ? addressOf(folder) : undefined;
    const ticket =
      address?.hash &&
      (await ticketFor(address, link).catch(({ message }: Error) => {
        cause = message;
      }));
    if (!ticket) continue;
    launched.abort();
    console.log(`${address}${link ? `/join/${link}` : ''}`);
    if (open && (detach || process.stdout.isTTY)) openInBrowser(ticket);
    return detach ? undefined : served;
  }
  throw new CliError(
    `The home screen did not answer within ${launchMs / second} s: ${cause}. End its process (${processUsing(folder) ?? 'unknown'}), and try again.`,
    { code: 'process-failed' },
  );
}
