import assert from 'node:assert/strict';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { predict } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { findBrowser } from '../harness/find-browser.ts';
import { whyNoNamespaces } from '../harness/lan/lan.ts';
import { Processes } from '../harness/namespaces.ts';
import { writeFiles } from '../image-files.ts';
import { createUserWithPackage } from '../installed/installation.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { spokenWords, writeTinyWhisper } from '../tiny-whisper.ts';
import { openDesktop } from './desktop.ts';

const skip = whyNoNamespaces() ?? (!findBrowser() && 'no Chromium on the path');

async function transcriptOf(request) {
  const rows = [];
  await predict(request, (some) => rows.push(...some));
  return rows.map(({ prediction }) => (prediction === null ? '' : `${prediction}\n`)).join('');
}

test('the home screen plays clips, trains, and shows the transcripts of predict, right or wrong', {
  ...bounded,
  skip,
}, async (t) => {
  const folder = realpathSync(temporaryFolder(t));
  const [home, processes] = [join(folder, 'owner'), new Processes()];
  const { env } = await createUserWithPackage(folder);
  const owner = await openDesktop(home, env, await processes.namespace('/etc/hosts'));
  const { page, button } = owner;
  try {
    await writeTinyWhisper(join(folder, 'model'));
    await writeFiles(home, { ...spokenWords(), 'train/empty.wav': '', 'train/empty.txt': 'wa' });
    await owner.launch();
    await page.getByLabel('whisper-tiny').waitFor();
    await page.getByLabel('Another model').check();
    await page.getByLabel('Its name on Hugging Face').fill(join(folder, 'model'));
    await button('Continue with this model').click();
    await page.getByLabel('train', { exact: true }).check();
    await button('Review').click();
    await owner.reviewed();
    assert.match(
      await page.locator('main').textContent(),
      /Read: 32 · Not read: 1.*empty.wav it is empty.*Recordings are not uploaded/,
    );
    const seconds = await page
      .locator('figure audio')
      .first()
      .evaluate((audio) => audio.play().then(() => audio.duration));
    assert.equal(seconds, 0.3);
    await owner.checkScreen();
    await button('Start training').click();
    // Training can take minutes on a busy machine.
    page.setDefaultTimeout(400_000);
    await owner.state('Training finished');
    await page.getByLabel('Transcribe a recording').first().setInputFiles(join(home, 'test/0.wav'));
    await page.getByText(/^Shared model, round/).waitFor();
    await page.locator('.reply.base[aria-busy=false]').waitFor();
    const [newest, base] = await page.locator('.reply p').allTextContents();
    // The home screen takes no seed, so what the model has learned varies.
    const request = { directory: owner.stores()[0], data: [join(home, 'test/0.wav')] };
    assert.equal(newest, await transcriptOf(request));
    assert.equal(base, await transcriptOf({ ...request, round: 0 }));
    assert.notEqual(base, newest);
    await owner.checkScreen();
  } finally {
    await owner.close();
    await processes.end();
  }
});
