/** A friend's home screen while the founder comes and goes, and while its own peer crashes. The cases build on each other. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { savedConfig } from '@murmuration/peer';
import { statusOf, stopPeer } from '@murmuration/run';
import { processUsing, readStore } from '@murmuration/store';
import { murmur as entryFile } from '../../packages/cli/test/murmur-process.ts';
import { findBrowser } from '../harness/find-browser.ts';
import { whyNoNamespaces } from '../harness/lan/lan.ts';
import { Processes } from '../harness/namespaces.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { openDesktop } from './desktop.ts';

const nickname = '<img src=x>';
const words = ['boat', 'sail', 'mast', 'rope'];
const chats = Array.from({ length: 64 }, (_, at) =>
  JSON.stringify({
    prompt: `about ${words[at % 4]} ${words[(at >> 2) % 4]} ${words[at >> 4]}`,
    completion: `the ${words[at % 4]}`,
  }),
).join('\n');

describe('the home screen on different evenings', {
  skip: whyNoNamespaces() ?? (!findBrowser() && 'no Chromium on the path'),
}, () => {
  const processes = new Processes();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-evenings-')));
  const store = join(folder, 'founder');
  let friend: Awaited<ReturnType<typeof openDesktop>>;
  let startFounder: (...words: string[]) => void;
  const kill = (directory: string) => process.kill(processUsing(directory) as number, 'SIGKILL');
  const text = () => friend.page.evaluate<string>('document.body.innerText');

  before(async () => {
    mkdirSync(join(folder, 'bin'));
    const script = `#!/bin/sh\nexec ${process.execPath} ${entryFile} "$@"`;
    writeFileSync(join(folder, 'bin/murmur'), script, { mode: 0o755 });
    const env = { ...process.env, PATH: `${folder}/bin:${process.env.PATH}`, MURMUR_RENDEZVOUS: 'off' };
    const namespace = await processes.namespace('/etc/hosts');
    friend = await openDesktop(join(folder, 'friend'), env, namespace);
    friend.write({ 'notes/chats.jsonl': chats, 'other.jsonl': chats });
    const model = join(folder, 'model');
    await writeTinyChatModel(model, `about the ${words.join(' ')}`, { width: 16, layers: 1 });
    startFounder = (...more) =>
      void friend.murmur(...more, '--store', store, '--no-page').catch(() => undefined);
    const own = ['--data', 'other.jsonl', '--no-memorize', '--threads', '1', '--nickname', nickname];
    startFounder('train', model, '--rounds', '100000', '--on-battery', ...own);
    await until('the founder trains', async () => (await statusOf(store).catch(() => undefined))?.round > 0);
  });
  let hasFailed = false;
  afterEach((t) => {
    hasFailed ||= !t.passed;
  });
  beforeEach(() => assert.ok(!hasFailed, 'an earlier case failed'));
  after(async () => {
    await Promise.allSettled([friend?.close(), stopPeer(store)]);
    await processes.end();
    rmSync(folder, { recursive: true, force: true });
  });

  async function review() {
    await friend.launch(await friend.murmur('link', '--store', store));
    await friend.button('Continue with this link').click();
    await friend.page.getByLabel('notes').first().check();
    await friend.button('Review').click();
    await friend.reviewed();
  }

  test('the review and the invitation name the base model, and who must be online', async () => {
    const terms =
      /Base model: unnamed \(llama\)\s+To join, a peer of the run must be online\. .* two minutes/;
    await review();
    assert.match(await text(), terms);
    assert.doesNotMatch(await text(), /has ended/);
    assert.equal(await friend.page.getByLabel('This computer stays on').isChecked(), false);
    await friend.checkScreen();
    await friend.button('Start training').click();
    await friend.page.getByText('2 of 2 training').waitFor();
    await friend.button('Invite peers').click();
    await friend.page.locator('dialog .link').waitFor();
    assert.match(await text(), terms);
    await friend.page.keyboard.press('Escape');
  });

  test('trains alone, and then waits for the founder by name, without an alarm or a speed', async () => {
    kill(store);
    await until('it has made its steps', async () => {
      const alone = (await statusOf(friend.stores()[0])).status?.status.withoutQuorum;
      return alone?.steps >= alone?.stepsMax;
    });
    await friend.state(/Waiting for .*<img src=x>/);
    await friend.page
      .locator('.absence strong')
      .getByText(/Waiting for .*<img src=x>/)
      .waitFor();
    await friend.page.getByText('1 of 2 online').waitFor();
    assert.doesNotMatch(await text(), /tokens\/s|quorum|needs a terminal|Running/);
    assert.equal(await friend.page.locator('.bad').count(), 0);
    await friend.checkScreen();
    const status = await friend.murmur('status', '--store', friend.stores()[0]);
    assert.match(status, /^state +waiting for …\w{8} "<img src=x>" to come online/m);
    assert.doesNotMatch(status + (await friend.murmur('status', '--store', store)), /tokens\/s/);
    await friend.page.getByRole('link', { name: 'My runs' }).click();
    await friend.state(/Waiting for/);
    await friend.checkScreen();
    startFounder('start');
    await friend.state('Running');
  });

  test('takes the vote with "This computer stays on", and trains without the founder', async () => {
    const [own] = friend.stores();
    await friend.button('Change files').click();
    await friend.button('Review').click();
    await friend.page.getByLabel('This computer stays on').check();
    await friend.button('Start training').click();
    await until('it votes', async () => (await statusOf(own)).status?.status.votes === true);
    assert.equal(readStore(own, savedConfig).alwaysOn, true);
    kill(store);
    const { round } = await statusOf(own);
    await until('rounds continue', async () => (await statusOf(own)).round > round + 5);
  });

  test('warns of a run that has ended', async () => {
    const [own] = friend.stores();
    startFounder('start');
    await until('the founder is back', async () => (await statusOf(own)).status?.status.connected === 1);
    await friend.murmur('extend', '--store', store, '--rounds', `${(await statusOf(own)).round + 100}`);
    await friend.state('Training finished');
    await friend.button('Invite peers').click();
    await friend.page.locator('dialog').getByText('This run has ended').waitFor();
    const link = await friend.page.locator('dialog .link').textContent();
    const plan = await friend.murmur('join', link, '--dry-run', '--data', 'notes', '--store', 'third');
    assert.match(plan, /Base model: unnamed \(llama\)\nTo join, .*Warning: This run has ended/s);
    await friend.launch(link);
    for (const name of ['Continue with this link', 'Review']) await friend.button(name).click();
    await friend.page.getByText('This run has ended').waitFor();
    await friend.button('Cancel').click();
  });

  test('restarts a crashed peer, but not after Stop', async () => {
    const [own] = friend.stores();
    kill(own);
    await friend.state('Restarting soon');
    await friend.checkScreen();
    await friend.page.getByText('was restarted by itself (attempt 1 of 3)').waitFor();
    await friend.state('Training finished');
    await friend.button('Stop').click();
    await friend.button('Start').click();
    await friend.state('Training finished');
    kill(own);
    await friend.page.getByText('shortly (attempt 1 of 3)').waitFor();
    await friend.button('Stop').click();
    await friend.state('Stopped');
    assert.equal(processUsing(own), undefined);
  });
});
