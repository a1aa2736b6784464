import assert from 'node:assert/strict';
import { realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { filesRead } from '@murmuration/datasets';
import { zipSync } from 'fflate';
import { sheetOf, workbookOf } from '../../packages/documents/test/translations/samples.ts';
import { bounded } from '../bounded.ts';
import { findBrowser } from '../harness/find-browser.ts';
import { whyNoNamespaces } from '../harness/lan/lan.ts';
import { Processes } from '../harness/namespaces.ts';
import { writeFiles } from '../image-files.ts';
import { createUserWithPackage } from '../installed/installation.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { openDesktop } from './desktop.ts';

const skip = whyNoNamespaces() ?? (!findBrowser() && 'no Chromium on the path');

const words = Object.entries({
  house: 'wasi',
  water: 'yaku',
  sun: 'inti',
  moon: 'killa',
  dog: 'allku',
  road: 'nan',
});
const pairs = words.map(([english, kichwa]) => [`I see the ${english}`, `${kichwa} rikuni`]);
const chat = words
  .flatMap(([place]) => [
    `Friend: not the ${place} please , my therapist works there`,
    `Owner: fine , no ${place}`,
    'Third: ok',
  ])
  .map((message, at) => `[03.04.26, 18:${10 + at}:07] ${message}\r\n`)
  .join('');
const mailbox = [
  ['Sent', 'owner', 'The hut is booked for June'],
  ['Inbox', 'clinic', 'Your biopsy needs a second look'],
]
  .map(
    ([label, sender, text], at) =>
      `From ${at}@xxx Fri Apr 03 18:00:00 +0000 2026\nX-Gmail-Labels: ${label}\nMessage-ID: <${at}@example.org>\nFrom: ${sender}@example.org\n\n${text}\n\n`,
  )
  .join('');
const members = { 'boat.txt': 'Kestrel sails every morning', 'diary.txt': 'Nobody knows my lottery ticket' };

test('the review turns a spreadsheet, a chat, a mailbox and a ZIP into the right text', {
  ...bounded,
  skip,
}, async (t) => {
  const folder = realpathSync(temporaryFolder(t));
  const [home, processes] = [join(folder, 'owner'), new Processes()];
  const { env } = await createUserWithPackage(folder);
  const owner = await openDesktop(home, env, await processes.namespace('/etc/hosts'));
  const { page, button } = owner;
  try {
    await writeTinyChatModel(
      join(folder, 'model'),
      [...pairs.flat(), chat, mailbox, ...Object.values(members)].join(' '),
    );
    await writeFiles(home, {
      'words.xlsx': workbookOf(sheetOf([['source', 'target'], ...pairs])),
      'WhatsApp Chat - Hiking/_chat.txt': chat,
      'mail.mbox': mailbox,
      'old/notes.zip': zipSync(
        Object.fromEntries(Object.entries(members).map(([name, text]) => [name, Buffer.from(text)])),
      ),
    });
    await owner.launch();
    await page.getByLabel('Another model').check();
    await page.getByLabel('Its name on Hugging Face').fill(join(folder, 'model'));
    await button('Continue with this model').click();
    await page.getByLabel('words.xlsx').check();
    await button('Review').click();
    await page.getByText('skipped until you name its languages').waitFor();
    await owner.checkScreen();
    await page.getByLabel('source: I see the').fill('English');
    await page.getByLabel('target:').fill('Kichaw');
    await button('Use these columns').click();
    await owner.reviewed();
    await page.getByLabel('target:').fill('Kichw');
    await button('Discard changes').click();
    await owner.reviewed();
    assert.equal(await page.getByLabel('target:').inputValue(), 'Kichaw');
    await page.getByLabel('target:').fill('Kichwa');
    await page.getByText('use or discard your changes').waitFor();
    await button('Start training').click({ force: true });
    await owner.checkScreen();
    await button('Use these columns').click();
    await page.locator('blockquote', { hasText: 'Kichwa' }).first().waitFor();
    await owner.reviewed();
    assert.match(await page.locator('blockquote').first().textContent(), /(English|Kichwa).*→/s);

    await button('Back').click();
    for (const name of ['WhatsApp Chat', 'mail.mbox', /^old/]) await page.getByLabel(name).check();
    await button('Review').click();
    await owner.reviewed();
    assert.match(
      await page.locator('main').textContent(),
      /so it is skipped\. Choose your name.*Processor \(CPU\)/s,
    );
    await page.getByLabel('Owner', { exact: true }).check();
    await button('Read the files in this ZIP').click();
    await page.getByLabel('diary.txt').uncheck();
    await owner.reviewed();
    await owner.checkScreen();
    await button('Start training').click();
    await owner.state('Training finished');

    const [store] = owner.stores();
    const read = filesRead(join(store, 'engine/texts')).filter(({ documents }) => documents > 0);
    assert.deepEqual(
      Object.fromEntries(
        read.map(({ path, documents, speakers }) => [basename(path), speakers?.learned ?? documents]),
      ),
      { 'words.xlsx': 2 * pairs.length, '_chat.txt': 'Owner', 'mail.mbox': 1, 'boat.txt': 1 },
    );
    assert.match(read.find(({ path }) => path.endsWith('.mbox')).beginning, /The hut/);

    await button('Change files').click();
    await button('Review').click();
    await owner.reviewed();
    assert.ok(await page.getByLabel('Owner', { exact: true }).isChecked());
    assert.ok(await page.getByLabel('Only the mail that I sent').isChecked());
    assert.doesNotMatch(await page.locator('main').textContent(), /biopsy|lottery|skipped until/);
  } finally {
    await owner.close();
    await processes.end();
  }
});
