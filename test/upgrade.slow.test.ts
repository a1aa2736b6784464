/** The upgrade of a released data directory: what it skipped stays out of training, also after a crash or a restore. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPeer, type PeerEvent, pastChoices, saveConfig, savedConfig, upgrade } from '@murmuration/peer';
import { backUp, describeTexts, evaluate, restore, statusOf } from '@murmuration/run';
import { openStore, readStore, type Store } from '@murmuration/store';
import { zipOf } from '../packages/documents/test/setting.ts';
import {
  csvOf,
  pairsOf,
  sheetOf,
  tmxOf,
  workbookOf,
} from '../packages/documents/test/translations/samples.ts';
import { earlierFilesOf } from '../packages/peer/src/upgrade/earlier-files.ts';
import { collectEvents, loopback } from '../packages/peer/test/tiny-run.ts';
import { lonePeerOf, openLoneEngine } from '../packages/run/src/personal/baseline/lone-engine.ts';
import { followedExclusions } from '../packages/run/src/review/followed-exclusions.ts';
import { runOf } from '../packages/run/src/run-of.ts';
import { resume } from './releases/resume.ts';
import { unpack } from './releases/unpack.ts';
import { virtualTest } from './virtual-test.ts';

const peer = { store: 'a', data: 'data-a', until: 'opened', fork: true } as const;
const table = csvOf([['en', 'de'], ...pairsOf(30)]);
const skipped = {
  'copy.csv': table,
  'memory.tmx': tmxOf(pairsOf(20)),
  'pairs.csv': table,
  'salaries.xlsx': workbookOf(sheetOf([['1', '2']])),
};

/** A peer of 0.8.0, with files beside its data that this release did not read. */
function withSkipped(t: TestContext): (name: string) => string {
  const at = unpack(t, 'cf2d5aa2/replay');
  for (const [name, content] of Object.entries(skipped)) writeFileSync(at(`data-a/${name}`), content);
  writeFileSync(at('data-a/photo.png'), Buffer.from('89504e470d0a1a0a0000', 'hex'));
  return at;
}

function change(directory: string, work: (store: Store) => void): void {
  using store = openStore({ directory });
  work(store);
}

const readIn = (events: readonly PeerEvent[]) => events.find(({ kind }) => kind === 'documents');
const isOutdated = (directory: string): boolean => readStore(directory, (store) => store.isOutdated());
const exclusionsIn = (directory: string): string[] =>
  readStore(directory, savedConfig).exclude.map((path) => basename(path));

const recordsOf = (store: Store) => ({
  choices: pastChoices(store),
  files: earlierFilesOf(store),
  config: savedConfig(store),
});

test('the upgrade of every released directory records what readers infer, and changes no privacy account', (t) => {
  for (const archive of globSync('*/*.tar.gz', { cwd: join(import.meta.dirname, 'releases') })) {
    const at = unpack(t, archive.replace('.tar.gz', ''));
    const accounts = () =>
      globSync(['privacy-ledger/**', '**/engine/privacy/**'], { cwd: at(''), withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name)));
    const before = accounts();
    for (const ledger of globSync('**/ledger.sqlite', { cwd: at('') })) {
      const directory = at(join(ledger, '..'));
      const inferred = readStore(directory, recordsOf);
      assert.ok(isOutdated(directory));
      for (const _ of [1, 2]) {
        change(directory, upgrade);
        assert.deepEqual(readStore(directory, recordsOf), inferred, directory);
      }
      assert.ok(!isOutdated(directory) && readStore(directory, (store) => store.retention()));
      if (archive.startsWith('001c173b')) assert.equal(inferred.files, undefined);
    }
    assert.deepEqual(accounts(), before);
  }
});

test('a kill after any write of the upgrade loses nothing', (t) => {
  const at = unpack(t, 'd680f812/chat-lora');
  writeFileSync(at('data/pairs.csv'), table);
  const { choices, files } = readStore(at('peer'), recordsOf);
  const formats: boolean[] = [];
  for (let writes = 1; ; writes++) {
    const directory = at(`killed-${writes}`);
    cpSync(at('peer'), directory, { recursive: true });
    const script = join(import.meta.dirname, 'releases/killed-upgrade.ts');
    const words = ['--conditions=murmuration-source', script, directory, at('data'), `${writes}`];
    const { status, signal, stderr } = spawnSync(process.execPath, words);
    const left = readStore(directory, recordsOf);
    assert.deepEqual(left.choices, choices);
    assert.deepEqual(
      [left.files, left.config.exclude],
      left.files ? [files, undefined] : [undefined, [at('data/pairs.csv')]],
    );
    formats.push(isOutdated(directory));
    change(directory, upgrade);
    assert.deepEqual(readStore(directory, recordsOf), left);
    assert.equal(
      readStore(directory, (store) => store.retention()),
      'full',
    );
    if (status === 0) break;
    assert.ok(signal, String(stderr));
  }
  assert.deepEqual(formats, [true, true, true, true, false, false, false, false, false]);
});

virtualTest('skipped files become exclusions, which a backup keeps, and later files are read', async (t) => {
  const at = withSkipped(t);
  const events = await resume(at, { ...peer, confirmData: true });
  assert.equal(events.find(({ kind }) => kind === 'files-skipped').count, 4);
  assert.deepEqual(Object.keys(readIn(events).formats), ['JSON lines']);
  assert.deepEqual(exclusionsIn(at('a')), ['drafts', ...Object.keys(skipped)]);
  await backUp({ directory: at('a'), file: at('backup') });
  await restore({ directory: at('restored'), file: at('backup') });
  writeFileSync(at('data-a/new.tmx'), tmxOf(pairsOf(25)));
  const { translations } = readIn(await resume(at, { ...peer, store: 'restored' }));
  assert.deepEqual(
    translations.map(({ path }) => path),
    [at('data-a/new.tmx')],
  );
});

virtualTest('commands that only read leave the skipped files out, and upgrade nothing', async (t) => {
  const at = withSkipped(t);
  const directory = at('a');
  await statusOf(directory);
  await evaluate({ directory, data: [at('data-a')] });
  assert.deepEqual((await describeTexts({ directory, paths: [at('data-a')] })).read, [
    at('data-a/chats.jsonl'),
  ]);
  await backUp({ directory, file: at('backup') });
  assert.ok(isOutdated(directory));
  await restore({ directory: at('restored'), file: at('backup') });
  assert.ok(!isOutdated(at('restored')));
  assert.equal(readIn(await resume(at, peer)).files, 1);
});

virtualTest(
  'data that were absent at the upgrade are compared when they return under another name',
  async (t) => {
    const at = withSkipped(t);
    await assert.rejects(resume(at, { ...peer, data: 'unplugged' }), /no such file/);
    mkdirSync(at('other'));
    writeFileSync(at('other/notes.txt'), pairsOf(200).flat().join('\n\n'));
    assert.equal(readIn(await resume(at, { ...peer, data: 'other' })).files, 1);
    renameSync(at('data-a'), at('renamed'));
    assert.equal(readIn(await resume(at, { ...peer, data: 'renamed' })).files, 1);
    assert.equal(readStore(at('a'), earlierFilesOf), undefined);
  },
);

virtualTest('what 0.9.0 went on skipping stays out', async (t) => {
  const at = withSkipped(t);
  const texts = at('a/engine/texts');
  const index = join(texts, 'tokens/index.jsonl');
  writeFileSync(index, readFileSync(index, 'utf8').replace('"version":4', '"version":6'));
  rmSync(join(texts, 'few-tokens'), { recursive: true, force: true });
  writeFileSync(join(texts, 'kept-files.json'), JSON.stringify(['chats.jsonl', ...Object.keys(skipped)]));
  assert.equal(readIn(await resume(at, peer)).files, 1);
});

virtualTest('a named ZIP file is excluded as a whole', async (t) => {
  const at = unpack(t, 'cf2d5aa2/replay');
  writeFileSync(at('old.zip'), zipOf({ 'diary.txt': pairsOf(200).flat().join('\n\n') }));
  change(at('a'), (store) => saveConfig(store, { data: [at('data-a'), at('old.zip')] }));
  assert.equal(readIn(await resume(at, { ...peer, config: { data: undefined } })).files, 1);
  assert.deepEqual(exclusionsIn(at('a')), ['drafts', 'old.zip']);
});

virtualTest(
  'a table of which more would be read waits until its owner names the column, or confirms',
  async (t) => {
    for (const [answer, format] of [
      [{ config: { field: 'english' } }, undefined],
      [{ confirmData: true }, 1],
    ]) {
      const at = unpack(t, '2af499b/two-columns');
      const message = /pairs\.csv would be trained on.*--field/s;
      for (const _ of [1, 2]) await assert.rejects(resume(at), { code: 'restriction-lapsed', message });
      const { warnings } = await describeTexts({ directory: at('peer'), paths: [at('data')] });
      assert.match(warnings.join(), message);
      assert.equal(readIn(await resume(at, answer)).translations?.length, format);
      await resume(at, { until: 'opened' });
    }
  },
);

virtualTest('a path that returns while the peer runs is compared before it is read', async (t) => {
  const at = withSkipped(t);
  mkdirSync(at('unplugged'));
  writeFileSync(at('unplugged/more.tmx'), tmxOf(pairsOf(25)));
  change(at('a'), (store) => saveConfig(store, { data: [at('data-a'), at('drive')] }));
  const { onEvent, until } = collectEvents();
  const reads: PeerEvent[] = [];
  const reloaded = Promise.withResolvers<void>();
  const running = await createPeer({ fork: true, config: { directory: at('a'), ...loopback } }, { onEvent });
  t.after(() => running.stop());
  await until('opened');
  running.on((event) => event.kind === 'documents' && reads.push(event) && reloaded.resolve());
  renameSync(at('unplugged'), at('drive'));
  await Promise.race([reloaded.promise, running.finished]);
  assert.equal(readIn(reads).files, 1);
  assert.ok(exclusionsIn(at('a')).includes('more.tmx'));
});

virtualTest(
  'local models and the home screen leave the skipped files out before the first start',
  async (t) => {
    const at = withSkipped(t);
    const [directory, data] = [at('a'), [at('data-a')]];
    change(directory, (store) => saveConfig(store, { data }));
    assert.equal(
      (await followedExclusions({ exclude: [] }, { directory, data, exclude: ['drafts'] })).length,
      4,
    );
    using store = openStore({ directory, readOnly: true });
    const own = { directory: at('lone'), threads: 1, onReading() {} };
    const { engine, state } = await openLoneEngine(lonePeerOf(store, await runOf(store)), own);
    await engine.close();
    assert.equal(state.documents.files, 1);
  },
);
