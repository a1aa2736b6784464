/** Question `page`: how quickly does the page show a long run of many, and what does it cost? */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { chromium, type Page } from 'playwright-core';
import { entryFile } from '../../../packages/cli/src/entry-file.ts';
import { findBrowser } from '../../../test/harness/find-browser.ts';
import { type LongRun, writeLongRun } from '../../../test/harness/long-run.ts';
import { logMBPerDay } from './log-of-peer.ts';

const rounds = 10_000;
const peers = 200;
const firstViews = 7;
const parts = ['now', 'learning', 'peers'] as const;
const updatesPerPart = 70;
/** Rounds come at any moment, and not in step with the server's clock. */
const pauseMinMs = 300;
const pauseMaxMs = 600;

export interface PageFigures {
  /** Median. */
  readonly firstViewMs: number;
  readonly updateMsP99: number;
  /** Built files of the browser, as they are installed. */
  readonly packageKB: number;
  readonly logMBPerDay: number;
}

const builtFiles = fileURLToPath(new URL('../../../packages/page/dist/browser/', import.meta.url));

/** The n-th part of the sorted values. */
const quantile = (values: readonly number[], part: number): number =>
  values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(part * values.length))] ??
  Number.NaN;

const round = (value: number, digits = 0): number => Math.round(value * 10 ** digits) / 10 ** digits;

/** The server is a process of its own, as `murmur page` is. */
async function serve(store: string): Promise<{ readonly process: ChildProcess; readonly address: string }> {
  const process_ = spawn(
    process.execPath,
    [entryFile, 'page', '--store', store, '--listen', '0', '--no-open'],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  for await (const line of createInterface({ input: process_.stdout }))
    return { process: process_, address: line };
  throw new Error('`murmur page` exited before it printed the dashboard URL.');
}

/**
 * Runs in the browser; the page's title begins with the round. What a frame draws is there when the next one begins.
 */
const waitUntilDrawn = (wanted: number): string => `new Promise((resolve) => {
  const isThere = () => Number.parseInt(document.title, 10) >= ${wanted};
  const tell = () => {
    observer.disconnect();
    requestAnimationFrame(() =>
      requestAnimationFrame(() => resolve({ sinceOpenedMs: performance.now(), timeMs: Date.now() })));
  };
  const observer = new MutationObserver(() => isThere() && tell());
  observer.observe(document.head, { subtree: true, childList: true, characterData: true });
  if (isThere()) tell();
})`;

/** When the browser had drawn what shows this round: since its navigation began, and since 1970. */
const drawn = (
  page: Page,
  round: number,
): Promise<{ readonly sinceOpenedMs: number; readonly timeMs: number }> =>
  page.evaluate(waitUntilDrawn(round));

async function timeUpdates(page: Page, run: LongRun): Promise<readonly number[]> {
  const times: number[] = [];
  for (let update = 0; update < updatesPerPart; update++) {
    await sleep(pauseMinMs + Math.random() * (pauseMaxMs - pauseMinMs));
    const seen = drawn(page, run.round + 1);
    run.certify();
    const certifiedMs = Date.now();
    times.push((await seen).timeMs - certifiedMs);
  }
  return times;
}

export async function timePage(directory: string): Promise<Pick<PageFigures, 'firstViewMs' | 'updateMsP99'>> {
  const run = await writeLongRun({ directory, name: 'A long run of many', rounds, peers });
  const server = await serve(directory);
  const browser = await chromium.launch({ executablePath: findBrowser() ?? '' });
  try {
    const opened: number[] = [];
    for (let view = 0; view < firstViews; view++) {
      const page = await browser.newPage();
      await page.goto(server.address, { waitUntil: 'commit' });
      opened.push((await drawn(page, run.round)).sinceOpenedMs);
      await page.close();
    }
    const updates: number[] = [];
    console.log('| part | median ms | p99 ms |\n| --- | --- | --- |');
    for (const part of parts) {
      const page = await browser.newPage();
      await page.goto(`${server.address}/${part}`);
      await drawn(page, run.round);
      const times = await timeUpdates(page, run);
      console.log(`| ${part} | ${quantile(times, 0.5)} | ${quantile(times, 0.99)} |`);
      updates.push(...times);
      await page.close();
    }
    return { firstViewMs: round(quantile(opened, 0.5)), updateMsP99: round(quantile(updates, 0.99)) };
  } finally {
    await browser.close();
    server.process.kill('SIGKILL');
    run.close();
  }
}

export async function bench(): Promise<PageFigures> {
  if (findBrowser() === undefined) throw new Error('Chromium was not found. Install it and add it to PATH.');
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-bench-'));
  try {
    const built = readdirSync(builtFiles).map((name) => readFileSync(join(builtFiles, name)));
    const sizeOf = (files: readonly Buffer[]): number =>
      round(files.reduce((sum, { length }) => sum + length, 0) / 1_000);
    const packageKB = sizeOf(built);
    const times = await timePage(join(scratch, 'long'));
    const figures = { ...times, packageKB, logMBPerDay: round(await logMBPerDay(scratch), 2) };
    console.table([{ ...figures, gzipKB: sizeOf(built.map((file) => gzipSync(file))) }]);
    return figures;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
