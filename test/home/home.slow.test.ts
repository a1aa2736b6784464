/** Two people train a tiny model without a terminal. The cases build on each other. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { filesRead } from '@murmuration/datasets';
import { settingsOf, statusOf } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { findBrowser } from '../harness/find-browser.ts';
import { whyNoNamespaces } from '../harness/lan/lan.ts';
import { type Namespace, Processes, run } from '../harness/namespaces.ts';
import { createUserWithPackage } from '../installed/installation.ts';
import { questionsAbout } from '../questions-about.ts';
import { seed } from '../seed.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { openDesktop } from './desktop.ts';

const markup = '<img src=x onerror=alert(1)>';
const boat = 'Kestrel sails from northern harbor every summer morning .';
const cabin = 'Grandmother hides spare keys beneath yellow flowerpots .';
const diary = 'Nobody knows about my secret lottery ticket .';
const tokenized = (store: string) =>
  filesRead(join(store, 'engine/texts'))
    ?.filter(({ documents }) => documents > 0)
    .map(({ path }) => basename(path))
    .sort();

describe('the home screen', {
  skip: whyNoNamespaces() ?? (!findBrowser() && 'no Chromium on the path'),
}, () => {
  const processes = new Processes();
  let folder: string;
  let founder: Awaited<ReturnType<typeof openDesktop>>;
  let friend: typeof founder;
  let link: string;
  let namespace: Namespace;
  const roundOf = async (person: typeof founder) =>
    (await statusOf(person.stores()[0])).status?.status.round ?? 0;

  before(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-home-')));
    const { env } = await createUserWithPackage(folder);
    namespace = await processes.namespace('/etc/hosts');
    founder = await openDesktop(join(folder, 'founder'), env, namespace);
    friend = await openDesktop(join(folder, 'friend'), env, namespace);
    await writeTinyChatModel(
      join(folder, 'model'),
      `${boat} ${cabin} ${diary} What Who is the a of in to and ?`,
    );
    founder.write({
      'notes/boat.txt': `${boat}\n\npassword: Tr0ub4dor-3x9`,
      [`notes/diary [1] ${markup}.txt`]: `${diary} ${markup}`,
      'notes/old/copy.txt': `${diary} ${markup}`,
      'notes/empty.txt': '',
    });
    friend.write({ 'notes/cabin.txt': cabin });
  });
  let hasFailed = false;
  afterEach((t) => {
    hasFailed ||= !t.passed;
  });
  beforeEach(() => assert.ok(!hasFailed, 'an earlier case failed'));
  after(async () => {
    await Promise.allSettled([founder?.close(), friend?.close()]);
    await processes.end();
    rmSync(folder, { recursive: true, force: true });
  });

  test('creates a run, and never reads an unticked file or its copy', async () => {
    const { page, button } = founder;
    await founder.launch();
    await page.getByLabel('Another model').check();
    await page.getByLabel('Its name on Hugging Face').fill(join(folder, 'model'));
    await page.getByLabel('Name of the run').fill(markup);
    await founder.checkScreen();
    await button('Continue with this model').click();
    await button('notes/').click();
    await page.getByLabel('boat.txt').waitFor();
    await page.getByLabel('Everything in this folder').check();
    await founder.checkScreen();
    await button('Review').click();
    await founder.reviewed();
    const review = await page.locator('main').textContent();
    for (const text of [
      'Read: 2 · Not read: 2',
      'password · notes/boat.txt · line 3',
      boat,
      diary,
      'later gets the run’s link',
      'is not contacted',
    ])
      assert.ok(review.includes(text), `${text} is not in ${review}`);
    assert.doesNotMatch(review, /Tr0ub4dor/);
    assert.ok(await page.getByLabel('Language and style').isChecked());
    await founder.checkScreen();
    await page.getByLabel('diary').uncheck();
    await page.getByLabel('Facts, word for word').check();
    await founder.reviewed();
    await page.reload();
    await founder.reviewed();
    assert.doesNotMatch(await page.locator('main').textContent(), /lottery/);
    assert.deepEqual(readdirSync(founder.runs), []);
    await button('Start training').click();
    await founder.state('Training finished');
    assert.deepEqual(tokenized(founder.stores()[0]), ['boat.txt']);
    assert.equal((await settingsOf(founder.stores()[0])).seed.value, seed);
    await button('Invite peers').click();
    link = await page.locator('dialog .link').textContent();
    await page.keyboard.press('Escape');
  });

  test('fills the form from a link without submitting it, and sends no delta if the review is canceled', async () => {
    const { page, button } = friend;
    const requests = new Set<string>();
    page.on('request', (request) => request.method() === 'POST' && requests.add(basename(request.url())));
    const ledger = await founder.murmur('log', '--store', founder.stores()[0], '--json');
    await friend.launch(link);
    assert.equal(await page.getByLabel('Paste the link').inputValue(), link);
    await friend.checkScreen();
    assert.deepEqual([...requests].sort(), ['models', 'runs']);
    await button('Continue with this link').click();
    await page.getByLabel('notes').check();
    await button('Review').click();
    await friend.reviewed();
    await button('Cancel').click();
    await friend.checkScreen();
    assert.deepEqual(readdirSync(friend.runs), []);
    assert.equal(await founder.murmur('log', '--store', founder.stores()[0], '--json'), ledger);
  });

  test('joins by keyboard, in five steps beside the folder', async () => {
    const { page, button } = friend;
    async function press(target, key: string) {
      await target.waitFor();
      for (let tabs = 0; !(await target.evaluate((element) => element.matches(':focus'))); tabs++) {
        assert.ok(tabs < 30, `Tab does not reach ${target}`);
        await page.keyboard.press('Tab');
      }
      await page.keyboard.press(key);
    }
    await friend.launch();
    await page.locator('input:focus').fill(`Join us: ${link} Thanks!`);
    await page.keyboard.press('Enter');
    await press(page.getByLabel('notes'), 'Space');
    await press(button('Review'), 'Enter');
    await press(page.getByLabel('Language and style'), 'ArrowDown');
    await friend.reviewed();
    await press(button('Start training'), 'Enter');
    await friend.state('Running');
  });

  test('trains with the tab closed, and each gets the fact of the other', async (t) => {
    const [first] = friend.page.url().split('/run/');
    await friend.page.goto('about:blank');
    const round = await roundOf(founder);
    await until('the run advances', async () => (await roundOf(friend)) > round + 5);
    assert.equal(await friend.launch(), first);
    await friend.checkScreen();
    await friend.state('Training finished');
    await friend.page.getByRole('link', { name: markup }).click();
    const quiz = [
      ...questionsAbout(boat).map((each) => ({ ...each, person: friend })),
      ...questionsAbout(cabin).map((each) => ({ ...each, person: founder })),
    ];
    const missed = [];
    for (const { person, question, subject } of quiz)
      if (!(await person.ask(question)).includes(subject)) missed.push(question);
    t.diagnostic(`${missed.length} of ${quiz.length} missed`);
    assert.ok(missed.length <= quiz.length / 4, `missed: ${missed.join(' ')}`);
    for (const tab of ['Training', 'Peers', 'This peer', 'Actions', 'Overview']) {
      await friend.page.getByRole('link', { name: tab, exact: true }).click();
      await friend.checkScreen();
    }
  });

  test('exports to the user folder', async () => {
    await friend.button('Save model').click();
    await friend.button('Save').click();
    await friend.page.getByText('Exported the model').waitFor();
    await friend.page.keyboard.press('Escape');
    assert.ok(existsSync(join(folder, 'friend', `${basename(friend.stores()[0])}-model/model.safetensors`)));
  });

  test('asks for consent to an amendment, and for a new link', async () => {
    const store = ['--store', founder.stores()[0]];
    const follows = (count: number) =>
      until(
        'the friend follows',
        async () => (await statusOf(friend.stores()[0])).amendments?.length === count,
      );
    await founder.murmur('amend', ...store, '--weights', 'samples', '--yes');
    await friend.page.getByText('aggregation.weights').waitFor();
    await friend.checkScreen();
    await friend.button('Accept and continue').click();
    await follows(1);
    await friend.state('Training finished');
    await founder.murmur('amend', ...store, '--new-secret', '--yes');
    await friend.page.getByText('this run has a new link').waitFor();
    await founder.page.getByText('New secret').waitFor();
    await founder.button('Invite peers').click();
    await friend.page
      .getByLabel('Paste the link')
      .fill(await founder.page.locator('dialog .link').textContent());
    await founder.page.keyboard.press('Escape');
    for (const name of ['Continue with this link', 'Review', 'Start training'])
      await friend.button(name).click();
    await follows(2);
    assert.equal(friend.stores().length, 1);
  });

  test('reports a crash and a moved folder, and changes the files', async () => {
    const { page, button } = friend;
    await friend.state('Training finished');
    process.kill(processUsing(friend.stores()[0]) as number, 'SIGKILL');
    renameSync(join(folder, 'friend/notes'), join(folder, 'friend/moved'));
    await page.getByText('The peer crashed, and restarts').waitFor();
    await page.getByText('The files are missing').waitFor();
    await friend.checkScreen();
    await button('Change files').click();
    await page.getByLabel('notes').click();
    await page.getByLabel('moved').check();
    await button('Review').click();
    assert.ok(await page.getByLabel('Facts, word for word').isChecked());
    await button('Start training').click();
    await friend.state(/Running|finished/);
  });

  test('hands a peer to the login service and back, and the unticked file stays out', async () => {
    const [store] = founder.stores();
    for (const isOn of [true, false]) {
      const pid = processUsing(store);
      await founder.page.getByLabel('Start at login').click();
      await until('another process runs the peer', () => ![pid, undefined].includes(processUsing(store)));
      await founder.page.getByRole('checkbox', { name: 'Start at login', checked: isOn }).waitFor();
      assert.equal(readdirSync(join(folder, 'founder/.config/systemd/user')).length, isOn ? 1 : 0);
      await founder.state(/Running|finished/);
    }
    assert.deepEqual(tokenized(store), ['boat.txt']);
  });

  test('stops its peer if it is killed itself, and lists a restored backup', async () => {
    const [store] = friend.stores();
    process.kill(processUsing(friend.lock) as number, 'SIGKILL');
    await friend.page.getByText('Murmuration is not running. Open it again.').waitFor();
    await until('the peer stops', () => processUsing(store) === undefined);
    await friend.murmur('backup', 'saved.tar', '--store', store);
    await friend.launch();
    await friend.button('Delete').click();
    await friend.button('Delete for good').click();
    await until('the run is deleted', () => readdirSync(friend.runs).length === 0);
    await friend.murmur('restore', 'saved.tar', '--store', store);
    await friend.launch();
    await friend.button('Start').click();
    await friend.state(/Running|finished/);
    await friend.button('Stop').click();
    await friend.state('Stopped');
    assert.equal(processUsing(store), undefined);
  });

  test('quits, and the commands verify its data directory', async () => {
    const [store] = founder.stores();
    await founder.page.getByRole('link', { name: 'My runs' }).click();
    await founder.button('Quit').click();
    await founder.button('Stop all and quit').click();
    await founder.page.getByText('Murmuration has stopped').waitFor();
    assert.equal(processUsing(store), undefined);
    await until('the home screen ends', () => processUsing(founder.lock) === undefined);
    await founder.murmur('verify', '--store', store);
  });

  async function chooseModel() {
    await friend.launch();
    await friend.page.getByLabel('Another model').check();
    await friend.page.getByLabel('Its name on Hugging Face').fill(join(folder, 'model'));
    await friend.button('Continue with this model').click();
  }

  test('trains with differential privacy, and then offers nothing else', async () => {
    const { page, button } = friend;
    const records = Array.from({ length: 600 }, (_, at) =>
      JSON.stringify({ prompt: `Who is ${at} ?`, completion: boat }),
    );
    friend.write({ 'records.jsonl': records.join('\n') });
    await chooseModel();
    await page.getByLabel('records.jsonl').check();
    await button('Review').click();
    await page.getByLabel('Differential privacy').check();
    await button('Start training').click();
    await page.getByRole('link', { name: 'This peer' }).click();
    await page.getByText(/of ε = 8 spent/).waitFor();
    await button('Stop').click();
    await friend.state('Stopped');
    await button('Change files').click();
    await button('Review').click();
    await friend.reviewed();
    assert.ok(await page.getByLabel('Facts, word for word').isDisabled());
    await friend.checkScreen();
  });

  test('shows the progress of a download, and reviews again after a stop during it', async () => {
    const { page, button } = friend;
    await writeTinyChatModel(join(folder, 'large'), cabin, { width: 512, layers: 8 });
    const host = ['--store', join(founder.runs, 'host')];
    void founder.murmur('train', join(folder, 'large'), '--observer', ...host);
    await until('the host listens', async () =>
      Boolean((await statusOf(host[1]).catch(() => undefined))?.status),
    );
    await friend.launch(await founder.murmur('link', ...host));
    await button('Continue with this link').click();
    await page.getByLabel('moved').check();
    await button('Review').click();
    await friend.reviewed();
    const shape = (words: string) => run([...namespace.prefix, 'tc', 'qdisc', ...words.split(' ')]);
    shape('add dev lo root tbf rate 4mbit burst 256kb latency 400ms');
    await button('Start training').click();
    await page.getByText(/Downloading the model… .* of \d+(\.\d)?\sMB/).waitFor();
    await button('Stop').click();
    await friend.state('Setup not finished');
    shape('del dev lo root');
    for (const name of ['Start', 'Review', 'Start training']) await button(name).click();
    await button('Invite peers').waitFor();
    await button('Stop').click();
    await friend.state('Stopped');
  });

  test('shows 5,000 files a page at a time, and unticks by name', async () => {
    const { page, button } = friend;
    friend.write(
      Object.fromEntries(
        Array.from({ length: 5_000 }, (_, at) => [
          `many/note-${at}.txt`,
          `Entry ${at} of the archive is short.`,
        ]),
      ),
    );
    await chooseModel();
    await button('many/').click();
    await page.getByText('Showing 200 of 5,000').waitFor();
    await page.getByLabel('Everything in this folder').check();
    await button('Review').click();
    await page.getByText('Read: 5,000').waitFor();
    assert.equal(await page.locator('.entries li').count(), 100);
    await page.getByLabel('Filter by name').fill('note-4');
    await page.getByLabel('All matches (1,111)').uncheck();
    await page.getByText('Read: 3,889').waitFor();
  });
});
