/** The page as a browser shows it, of a run of three peers. Without Chromium on the path these tests skip. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, test } from 'node:test';
import { limitsOf, peerOf, readSent, watchRun } from '@murmuration/run';
import { type Browser, chromium, type Page } from 'playwright-core';
import { PeerProcess } from '../packages/cli/src/demo/peer-process.ts';
import { murmur as entryFile } from '../packages/cli/test/murmur-process.ts';
import { violationsOf } from './harness/accessibility.ts';
import { findBrowser } from './harness/find-browser.ts';
import { until } from './until.ts';

const browserFile = findBrowser();

/** Whatever people call their run stays text. */
const runName = '<img src=x onerror=document.title="stolen">';
const names = ['first', 'second', 'third'] as const;
const nicknames: Readonly<Record<string, string>> = {
  first: 'Lab',
  second: '<b>this peer</b>',
  third: 'مختبر',
};

const murmur = (...command: readonly string[]): Record<string, string> =>
  JSON.parse(execFileSync(process.execPath, [entryFile, ...command, '--json'], { encoding: 'utf8' }));

describe('the page in a browser', { skip: browserFile === undefined && 'no Chromium on the path' }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-page-'));
  const storeOf = (name: string): string => join(directory, name);
  const peers: PeerProcess[] = [];
  const problems: string[] = [];
  const hosts = new Set<string>();
  let server: ChildProcess | undefined;
  let browser: Browser;
  let page: Page;
  let address = '';

  /** A peer that trains, from its start on. */
  function createPeer(name: string): { readonly peer: PeerProcess; readonly options: readonly string[] } {
    const data = join(directory, `${name}.txt`);
    const lines = Array.from({ length: 400 }, (_, line) => `${name} says that ${line} follows ${line - 1}.`);
    writeFileSync(data, lines.join('\n'));
    const options = [
      ...['--store', storeOf(name), '--data', data, '--listen', '/ip4/127.0.0.1/tcp/0'],
      ...['--no-mdns', '--threads', '1', '--nickname', nicknames[name] ?? ''],
    ];
    const peer = new PeerProcess({
      murmur: entryFile,
      language: name,
      directory: storeOf(name),
      command: ['start', ...options],
      onEvent: () => undefined,
      onCrash: (error) => problems.push(error.message),
    });
    peers.push(peer);
    return { peer, options };
  }

  const show = async (part: string, key = address): Promise<void> => {
    await page.goto('about:blank');
    await page.goto(`${key}/${part}`);
  };

  before(async () => {
    const founders = names.slice(1).map((name) => peerOf(storeOf(name)));
    const { link } = murmur(
      ...['init', '--store', storeOf('first'), '--name', runName, '--rounds', '100000'],
      ...['--context', '32', '--width', '32', '--layers', '1', '--heads', '2'],
      // Rounds are so short that a member that pauses or stops would be retired within seconds.
      ...['--silent-after', '0'],
      ...founders.flatMap((founder) => ['--founder', founder]),
    );
    const [first, ...others] = names.map(createPeer);
    const reached = await first?.peer.start();
    writeFileSync(join(storeOf('first'), 'policy.toml'), 'approver = "<b>J. Doe</b>"\n');
    const linked = `${link}&peer=${encodeURIComponent(reached ?? '')}`;
    await Promise.all(others.map(({ peer, options }) => peer.start(['join', linked, ...options])));
    // The page asks only once for what has left.
    await until('a delta has left', () =>
      readSent({ directory: storeOf('first') }).lines.some(({ kind }) => kind === 'delta'),
    );
    server = spawn(process.execPath, [
      entryFile,
      ...['page', '--store', storeOf('first'), '--listen', '0', '--no-open'],
    ]);
    for await (const line of createInterface({ input: server.stdout as NodeJS.ReadableStream })) {
      address = line;
      break;
    }
    browser = await chromium.launch({ executablePath: browserFile ?? '' });
    page = await browser.newPage({ locale: 'en' });
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('request', (request) => hosts.add(new URL(request.url()).host));
    page.setDefaultTimeout(120_000);
  });
  after(async () => {
    await browser?.close();
    server?.kill();
    await Promise.all(peers.map((peer) => peer.stop()));
    rmSync(directory, { recursive: true, force: true });
  });

  test('says that all is well, and keeps the name of the run a text', async () => {
    await show('now');
    await page.getByText('Healthy: rounds are being certified').waitFor();
    assert.equal(await page.locator('h1').textContent(), runName);
    assert.equal(await page.locator('h1 img').count(), 0);
    assert.doesNotMatch(await page.title(), /^stolen/);
  });

  test('shows the model, the progress, and the validation loss beside that before training', async () => {
    await show('now');
    await page.getByRole('heading', { name: 'Training a model from scratch' }).waitFor();
    await page.getByText(/^\d+ of 100,000$/).waitFor();
    await page.getByText('at the current pace').waitFor();
    await page.getByText(/% lower than at the start/).waitFor();
    const before = await page.getByText(/^before training: /).textContent();
    const watch = await watchRun(storeOf('first'));
    const [start] = watch.curves().heldOut;
    watch.close();
    assert.equal(start?.round, 0);
    assert.equal(before, `before training: ${(start.loss / Math.LN2).toFixed(3)}`);
  });

  test('shows three peers by nickname and ID, with their weights and their deltas on the way', async () => {
    await show('now');
    await page.getByText('3 of 3 training').waitFor();
    const rows = page.locator('.participants li');
    for (const name of names) {
      const row = rows.filter({ has: page.locator('.nickname', { hasText: nicknames[name] ?? '' }) });
      const id = peerOf(storeOf(name));
      assert.ok((await row.locator('.id').textContent())?.includes(id.slice(-8)));
      assert.equal(await row.locator('.badge').count(), name === 'first' ? 1 : 0);
    }
    assert.equal(await rows.locator('b').count(), 0);
    const weights = (await rows.locator('strong').allTextContents()).map((text) =>
      Number.parseFloat(text.split(': ')[1] ?? ''),
    );
    assert.ok(Math.abs(weights.reduce((sum, weight) => sum + weight) - 100) < 0.2, `${weights}`);
    // From each of three authors to both others.
    await page.locator('.delta').nth(5).waitFor();
    const moving = `getComputedStyle(document.querySelector('.delta')).animationName`;
    assert.equal(await page.evaluate(moving), 'travel');
  });

  test('passes the accessibility rules in both themes, and fits a phone', async () => {
    for (const [colorScheme, width] of [
      ['dark', 360],
      ['light', 1280],
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 720 });
      for (const part of ['now', 'peers']) {
        await show(part);
        await page.locator('.nickname').first().waitFor();
        assert.deepEqual(await violationsOf(page), []);
        assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
      }
    }
  });

  test('shows what was learned, who takes part, and what this peer does', async () => {
    // The remaining tests need no new rounds.
    for (const name of names) await limitsOf(storeOf(name), {}, true);
    await show('learning');
    await page.locator('canvas').waitFor();
    await show('peers');
    await page.getByRole('rowheader', { name: /^Lab .* this peer$/ }).waitFor();
    assert.equal(await page.locator('table').first().locator('tbody').count(), 3);
    await show('mine');
    await page.getByText(storeOf('first'), { exact: true }).first().waitFor();
    await page.getByRole('rowheader', { name: /^delta/ }).waitFor();
    await page.getByText('new runs are approved by: <b>J. Doe</b>').waitFor();
  });

  test('shows the answer of the newest model beside that of the base model, also after a change of tab', async () => {
    await show('now');
    const streams = new Map<string, string>();
    await page.route(/\/chat$/, async (route) => {
      const response = await route.fetch({ timeout: 0 });
      streams.set(route.request().postDataJSON().model, await response.text());
      await route.fulfill({ response });
    });
    await page.getByLabel('Message').fill('first says ');
    await page.keyboard.press('Enter');
    await page.locator('.reply.base[aria-busy=false]').waitFor();
    await page.getByRole('link', { name: 'Training' }).click();
    await page.getByRole('link', { name: 'Overview' }).click();
    assert.deepEqual(await page.locator('.chat [role=alert]').allTextContents(), []);
    assert.deepEqual([...streams.keys()], ['newest', 'base']);
    // The text is sampled and may end anywhere, so the page is compared with what each model sent.
    for (const [model, stream] of streams) {
      const pieces = [...stream.matchAll(/^data: (\{[^\n]*)/gm)].map(([, json = '']) => JSON.parse(json));
      assert.ok(stream.endsWith('data: [DONE]\n\n'), stream);
      assert.ok(
        pieces.every(({ round }) => (model === 'base' ? round === 0 : round > 0)),
        stream,
      );
      const text = pieces.map((piece) => piece.text).join('');
      assert.equal(await page.locator(`.reply.${model} p`).textContent(), text || 'No answer.');
    }
  });

  test('saves the model, and asks before it overwrites one', async () => {
    await show('now');
    await page.getByRole('button', { name: 'Save model' }).click();
    const dialog = page.getByRole('dialog', { name: 'Save model' });
    const path = join(directory, 'saved model');
    await dialog.getByLabel('Hugging Face folder').check();
    await dialog.getByLabel('Path').fill(path);
    await dialog.getByRole('button', { name: 'Save', exact: true }).click();
    await dialog.getByText(/^Exported the model of round \d+/).waitFor();
    assert.ok(existsSync(join(path, 'model.safetensors')));
    await dialog.getByRole('button', { name: 'Save', exact: true }).click();
    await dialog.getByRole('button', { name: 'Overwrite' }).waitFor();
  });

  test('invites, and resumes and pauses this peer', async () => {
    await show('do');
    await page.getByRole('button', { name: 'Invite peers' }).click();
    assert.match((await page.locator('.link').textContent()) ?? '', /^murmur1/);
    await page.locator('img.code').waitFor();
    await page.getByText('Rounds need a quorum of its members online.').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Resume training' }).press('Enter');
    // The new state arrives before the answer, and until then the button ignores a key.
    await page.getByRole('button', { name: 'Pause training', disabled: false }).waitFor();
    // Whoever has no mouse is still there.
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Resume training' }).waitFor();
  });

  test('speaks other languages, from right to left where they are written so', async () => {
    await show('now');
    await page.locator('select').selectOption('ar');
    await page.getByText('نظرة عامة', { exact: true }).waitFor();
    assert.equal(await page.locator('html').getAttribute('dir'), 'rtl');
    await show('now');
    assert.equal(await page.locator('html').getAttribute('lang'), 'ar', 'a choice stays');
    await page.getByRole('combobox').selectOption('en');
  });

  test('says who is missing', async () => {
    await peers[2]?.stop();
    await show('now');
    await page.getByText(/One of 3 members has not been connected since \d\d:\d\d/).waitFor();
    await page
      .locator('.participants li', { hasText: nicknames.third ?? '' })
      .getByText('offline')
      .waitFor();
  });

  test('tells nothing without the key, or with another one', async () => {
    const { origin } = new URL(address);
    for (const key of [`${origin}/#`, `${origin}/#0123456789abcdef`]) {
      await show('now', key);
      await page.getByText('The dashboard key in this URL is missing or belongs to another peer').waitFor();
      assert.equal(await page.locator('h1').textContent(), 'Murmuration');
    }
    // In the same tab, too: what was heard before is gone.
    const heading = page.locator('h1');
    await page.goto(`${address}/now`);
    await heading.filter({ hasText: runName }).waitFor();
    await page.goto(`${origin}/#0123456789abcdef/now`);
    await heading.filter({ hasText: 'Murmuration' }).waitFor();
    await page.getByText('The dashboard key in this URL is missing or belongs to another peer').waitFor();
  });

  test('asks no other host for anything, and breaks nowhere', () => {
    assert.deepEqual([...hosts].filter(Boolean), [new URL(address).host]);
    assert.deepEqual(problems, []);
  });
});
