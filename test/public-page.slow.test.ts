import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { createPage } from '@murmuration/page';
import { formatRunWord, initRun, watchRun } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { chromium } from 'playwright-core';
import { joinOffer, profileOf } from '../packages/page/src/join-offer.ts';
import { type Update, Updates } from '../packages/page/src/updates.ts';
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
    [{ strangers: true, closed: true }, { quotes: false }],
    [{ quorum: 'byzantine' }, undefined],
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
    await page.context().grantPermissions(['clipboard-read']);
    await page.getByRole('button', { name: 'Copy link' }).click();
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), formatRunWord(link));
    await page.getByText(/There is no loss curve/).waitFor();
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

test('a public dashboard reveals nothing of the schema of a closed run', async (t) => {
  const { run, directory, picture } = await createRun(t, { closed: true });
  const data = {
    kind: 'table',
    columns: [{ name: 'age' }],
    label: { name: 'relapse', classes: ['no', 'yes'] },
  };
  const privacy = { epsilon: 8, delta: 1e-6 };
  const table = { ...run, data, privacy: { asked: { ...privacy, unit: 'case_number' } } };
  assert.deepEqual(profileOf(table, true), { task: 'table', hasSites: false, quotes: false, privacy });
  assert.equal(profileOf({ ...table, study: { plan: { training: false } } }, true).task, 'statistics');
  const watch = await watchRun(directory);
  watch.look = () => ({
    ...picture,
    findings: [{ kind: 'too-few-peers', privacy: 'epsilon=8,unit=case_number' }],
  });
  const updates = new Updates(watch, { own: undefined, onFault: assert.ifError });
  const update = await new Promise<Update>((send) => updates.add({ send }, t.signal));
  updates.close();
  assert.deepEqual(update.picture?.findings, [{ kind: 'too-few-peers', privacy: 'epsilon=8' }]);
});

for (const settings of [{}, { strangers: true }, { pool: 2 }])
  test(`no response of a public dashboard has a closed run's secret or invitation: ${JSON.stringify(settings)}`, async (t) => {
    const { directory, link } = await createRun(t, { ...settings, closed: true });
    const store = openStore({ directory, readOnly: true });
    const [secret, invitation] = [Buffer.from(store.runSecret ?? assert.fail()), randomBytes(64)];
    store.close();
    const actions = { does: { invite: async () => ({ link: formatRunWord({ ...link, secret }) }) } };
    const server = await createPage({
      directory,
      port: 0,
      isPublic: true,
      link: { ...link, secret, invitation },
      actions,
    });
    let sent = '';
    try {
      for (const path of [
        '',
        'page.js',
        'page.css',
        'icon.svg',
        'updates',
        'metrics',
        'secret',
        'do/invite',
      ]) {
        const response = await fetch(
          server.address + path,
          path === 'do/invite'
            ? { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' }
            : {},
        );
        sent += [...response.headers].join();
        for await (const part of response.body ?? []) {
          sent += Buffer.from(part).toString();
          if (path === 'updates' && sent.endsWith('}\n\n')) break;
        }
      }
    } finally {
      await server.close();
    }
    assert.ok(sent.includes('"isClosed":true'));
    assert.equal(/murmur1\w{20}|murmuration:\/\/\w{20}|\/tcp\/4150/.exec(sent)?.[0], undefined);
    for (const bytes of [secret, invitation])
      for (const form of [
        bytes.toString('hex'),
        bytes.toString('base64'),
        bytes.toString('base64url'),
        bytes.join(),
        JSON.stringify({ ...bytes }),
      ])
        assert.ok(!sent.includes(form), form);
  });

async function publicUpdate(t: TestContext, settings: object, about: string): Promise<Update> {
  const { directory, link } = await createRun(t, settings);
  const updates = new Updates(await watchRun(directory), {
    own: undefined,
    link,
    about,
    onFault: assert.ifError,
  });
  const update = await new Promise<Update>((send) => updates.add({ send }, t.signal));
  updates.close();
  return update;
}

test('a public dashboard tells a visitor of each kind of run its purpose and the way in', {
  skip: !executablePath && 'no Chromium on the path',
}, async (t) => {
  const about = 'A model for <b>Breton</b>. Bring stories, letters and songs.';
  const open = await publicUpdate(t, { strangers: true }, about);
  const closed = await publicUpdate(t, { closed: true }, about);
  const samples = (profile: object): object => ({ run: { ...open.picture?.run, unit: 'samples' }, profile });
  const browser = await chromium.launch({ executablePath });
  t.after(() => browser.close());
  const server = await createPage({ directory: (await createRun(t, {})).directory, port: 0, isPublic: true });
  try {
    for (const [changed, shown, absent] of [
      [{}, /language model.*Unpack.*Copy link.*murmur join murmur1.*Everybody with/s, /Your host/],
      [{ ...closed.picture, join: undefined }, /closed to the public\. Ask the run’s organizers/, /Copy/],
      [{ findings: [{ kind: 'ended', weight: 'good' }] }, /no more volunteers/, /murmur join|Unpack/],
      [samples({ task: 'arrays' }), /images.*Copy command/s, /Unpack/],
      [
        samples({ task: 'table', privacy: { epsilon: 8, delta: 1e-7 } }),
        /table.*--privacy 'epsilon=8,delta=1e-7'.*at most 8/s,
        /Unpack/,
      ],
      [
        samples({ task: 'statistics', hasSites: true }),
        /joint statistics.*Only the sites.*sums over all/s,
        /murmur join|from scratch/,
      ],
    ] as const) {
      const page = await browser.newPage({ locale: 'en', viewport: { width: 360, height: 800 } });
      const body = `data: ${JSON.stringify({ ...open, picture: { ...open.picture, ...changed } })}\n\n`;
      await page.route('**/updates', (route) => route.fulfill({ contentType: 'text/event-stream', body }));
      await page.goto(server.address);
      await page.getByText(about).waitFor();
      const text = await page.locator('.overview').textContent();
      assert.match(text, shown);
      assert.doesNotMatch(text, absent);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360);
      await page.close();
    }
  } finally {
    await server.close();
  }
});
