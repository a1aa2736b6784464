import assert from 'node:assert/strict';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { predict } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { envWithCommand } from '../bundled-command.ts';
import { findBrowser } from '../harness/find-browser.ts';
import { whyNoNamespaces } from '../harness/lan/lan.ts';
import { Processes } from '../harness/namespaces.ts';
import { writeFiles } from '../image-files.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { spokenWords, writeTinyWhisper } from '../tiny-whisper.ts';
import { openDesktop } from './desktop.ts';

const skip = whyNoNamespaces() ?? (!findBrowser() && 'no Chromium on the path');

/** With this seed, no word is only in the validation split. */
const settings = { seed: 0, learningRate: 0.003, rounds: 60 };

test('the home screen plays clips, learns their words, and transcribes a file', {
  ...bounded,
  skip,
}, async (t) => {
  const folder = realpathSync(temporaryFolder(t));
  const [home, processes] = [join(folder, 'owner'), new Processes()];
  const env = envWithCommand(folder);
  const owner = await openDesktop(home, env, await processes.namespace('/etc/hosts'), settings);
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
    const clip = join(home, 'test/1.wav');
    await page.getByLabel('Transcribe a recording').first().setInputFiles(clip);
    await page.getByText(/^Shared model, round/).waitFor();
    await page.locator('.reply.base[aria-busy=false]').waitFor();
    const [newest, base] = await page.locator('.reply p').allTextContents();
    assert.equal(newest, 'ke\n');
    const rows = [];
    await predict({ directory: owner.stores()[0], data: [clip], round: 0 }, (some) => rows.push(...some));
    assert.equal(base, rows.map(({ prediction }) => (prediction === null ? '' : `${prediction}\n`)).join(''));
    assert.notEqual(base, newest);
    await owner.checkScreen();
  } finally {
    await owner.close();
    await processes.end();
  }
});
