import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPage } from '@murmuration/page';
import { formatRunWord, watchRun } from '@murmuration/run';
import { initRun } from '@murmuration/run/internal';
import { openStore } from '@murmuration/store';
import { chromium } from 'playwright-core';
import { joinOffer } from '../packages/page/src/join-offer.ts';
import { findBrowser } from './harness/find-browser.ts';
import { temporaryFolder } from './temporary-folder.ts';

const executablePath = findBrowser();

async function createRun(t, settings) {
  const directory = temporaryFolder(t);
  const { runId, peer } = await initRun({
    directory,
    width: 16,
    layers: 1,
    heads: 2,
    context: 16,
    ...settings,
  });
  const watch = await watchRun(directory);
  const [{ run }, picture] = [watch, watch.look()];
  watch.close();
  return { directory, run, picture, link: { runId, peers: [`/ip4/127.0.0.1/tcp/4150/p2p/${peer}`] } };
}

test('joinOffer has no secret, no invitation, and nothing of a run that takes no volunteers', async (t) => {
  const { run, picture, link } = await createRun(t, { pool: 2 });
  const bytes = new Uint8Array(32);
  assert.equal(joinOffer(run, picture, { ...link, invitation: bytes }).link, formatRunWord(link));
  assert.deepEqual(joinOffer(run, picture, { ...link, secret: bytes }), { quotes: false });
  assert.equal(joinOffer(run, { ...picture, findings: [{ kind: 'ended' }] }, link), undefined);
  const chatRun = { ...run, fineTuning: { replay: 1 }, data: { ...run.data, tokenizer: { chat: {} } } };
  assert.equal(joinOffer(chatRun, picture, link).quotes, true);
  for (const [settings, offer] of [
    [{ pool: 2, closed: true }, { quotes: false }],
    [{}, undefined],
  ]) {
    const other = await createRun(t, settings);
    assert.deepEqual(joinOffer(other.run, other.picture, other.link), offer);
  }
});

test('a public dashboard shows how to join, what that shares, and the training loss', {
  skip: !executablePath && 'no Chromium on the path',
}, async (t) => {
  const { directory, link } = await createRun(t, { pool: 2 });
  const browser = await chromium.launch({ executablePath });
  t.after(() => browser.close());
  const server = await createPage({ directory, port: 0, isPublic: true, link });
  try {
    const page = await browser.newPage({ locale: 'en' });
    page.setDefaultTimeout(120_000);
    await page.goto(server.address);
    await page.getByText(`murmur join ${formatRunWord(link)} --data PATH`).waitFor();
    await page.getByText(/Your host sees/).waitFor();
    const widthOf = async (name) => (await page.locator(name).boundingBox()).width;
    assert.equal(await widthOf('.participants'), await widthOf('.cards'));
    const store = openStore({ directory });
    for (const height of [1, 2])
      for (const name of ['mean-loss', 'tokens'])
        store.putMetric({ height, name, value: 4 / height, timeMs: 1 });
    store.close();
    await page.getByRole('heading', { name: 'Training loss' }).waitFor();
  } finally {
    await server.close();
  }
});
