/** The personal model of a private peer, from the command line and in the dashboard. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { parseGuarantee } from '@murmuration/privacy';
import axe from 'axe-core';
import { chromium } from 'playwright-core';
import { lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { findBrowser } from './harness/find-browser.ts';
import { chats, finish, writeTexts } from './train/controls.ts';
import { enterFolder } from './train/local-peer.ts';

const store = ['--store', 'peer'];
/** Which one it is depends on the noise of --privacy. */
const verdicts = /Joining paid off|did not pay off|too few to tell/;
const personal = ['--personal', ...store];

test('an owner uses, compares and exports a personal model of protected data', async (t) => {
  enterFolder(t);
  await writeTexts();
  const privacy = parseGuarantee('epsilon=8,unit=conversation');
  await finish({
    ...chats,
    memorize: undefined,
    privacy,
    accumulate: 1,
    learningRate: 0.01,
    rounds: 3,
    seed: 1,
  });

  await t.test('it leaves only with consent, which is asked before any training', async () => {
    for (const words of [
      ['export', 'out'],
      ['serve', '--listen', '0.0.0.0:0'],
    ]) {
      const { code, stderr } = await runMurmur(...words, ...personal);
      assert.deepEqual([code, /--allow-unprotected/.test(stderr)], [1, true], stderr);
    }
    assert.deepEqual([existsSync('out'), existsSync('peer/personal')], [false, false]);
    const { stdout, stderr } = await runMurmur('export', 'out', '--allow-unprotected', ...personal);
    assert.match(stdout, /wrote out: your personal model after round 3/);
    assert.match(stderr, /without differential privacy/);
  });

  await t.test('chat, eval and serve use it, and compare measures the same models', async () => {
    const jsonOf = async (...words) => JSON.parse((await runMurmur(...words, '--json')).stdout);
    const { losses } = await jsonOf('compare', ...store);
    assert.ok(losses.personal < losses.shared / 2, JSON.stringify(losses));
    for (const [name, choice] of Object.entries({ personal, shared: store })) {
      const { bitsPerByte } = await jsonOf('eval', '--data', 'chats.jsonl', '--examples', '0', ...choice);
      assert.equal((bitsPerByte * Math.LN2).toFixed(3), losses[name].toFixed(3));
    }
    const answer = await runMurmur('chat', '--once', 'owl', '--temperature', '0', ...personal);
    assert.equal(answer.stdout, 'owl lark wren\n');
    const server = startMurmur(['serve', '--listen', '0', '--json', ...personal]);
    t.after(() => server.kill());
    assert.match((await lineOf(server, ({ kind }) => kind === 'listening')).model, /-personal$/);
    server.kill();
    const { stdout } = await runMurmur('compare', ...store);
    assert.match(stdout, /base model .*#\n.*trained alone.*\n.*shared model.*\n.*personal model/);
    assert.match(stdout, verdicts);
  });

  await t.test('the dashboard draws the comparison, and lets the personal model answer', async () => {
    const server = startMurmur(['page', '--listen', '0', '--no-open', ...store]);
    const browser = await chromium.launch({ executablePath: findBrowser() });
    t.after(() => Promise.all([browser.close(), server.kill()]));
    const page = await browser.newPage({ locale: 'en' });
    page.setDefaultTimeout(120_000);
    await page.goto((await once(createInterface({ input: server.stdout }), 'line'))[0]);
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.getByText(verdicts).waitFor();
    assert.equal(await page.locator('.bars tr').count(), 4);
    await page.getByRole('button', { name: 'Personal model' }).click();
    await page.getByLabel('Message').fill('owl');
    await page.keyboard.press('Enter');
    await page.locator('.reply.newest').getByText('owl lark wren').waitFor();
    assert.equal(await page.getByText('Neither differential privacy nor').count(), 2);
    await page.evaluate(axe.source);
    assert.deepEqual(
      await page.evaluate('axe.run().then(({ violations }) => violations.map(({ id }) => id))'),
      [],
    );
  });
});
