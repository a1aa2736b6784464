import assert from 'node:assert/strict';
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { encodeRunConfig, exampleRun, type PeerId, parseRunConfig, runIdOf } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { type RecoveryPlan, recover } from '../../src/govern/recover.ts';
import { signWithSpare } from '../../src/govern/sign-with-spare.ts';
import { spareIn } from '../../src/govern/spare-key.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmur-spare-'));
after(() => rmSync(directory, { recursive: true }));
const yes = () => Promise.resolve(true);

/** Folders of two founders with a key in a drawer; nothing is certified yet. */
async function createPair(name: string) {
  const path = (file: string): string => join(directory, `${name}-${file}`);
  const stores = [path('a'), path('b')].map((folder) => openStore({ directory: folder }));
  const founders = stores.map(({ identity }) => identity.peer);
  const drawer = path('drawer.key');
  const spares = [spareIn(drawer).peer];
  const run = parseRunConfig({ ...exampleRun, protocol: 3, founders, spares });
  for (const store of stores) {
    store.bindRun(runIdOf(run));
    await store.putBlob(runIdOf(run), encodeRunConfig(run));
    store.close();
  }
  return { a: path('a'), b: path('b'), drawer, founders: founders as [PeerId, PeerId], spare: spares[0] };
}

test('spareIn makes a key that only its owner can read, and finds the same one again', () => {
  const path = join(directory, 'new.key');
  const made = spareIn(path);
  assert.equal(spareIn(path).peer, made.peer);
  if (process.platform !== 'win32') assert.equal(statSync(path).mode & 0o777, 0o600);
  assert.match(readFileSync(path, 'utf8'), /^SPARE KEY .*murmur recover/s);
});

test('recover lets one of two founders go on by the spare key, once', async () => {
  const { a, b, drawer, founders, spare } = await createPair('once');
  const done = await recover({ directory: a, spares: [drawer], confirm: yes });
  assert.deepEqual([done.isComplete, done.listed, done.dropped], [true, [founders[0]], [founders[1]]]);
  assert.deepEqual(done.signed, [founders[0], spare].sort());
  const again = await recover({ directory: a, spares: [drawer], confirm: yes });
  assert.equal(again.opening, done.opening);
  await assert.rejects(recover({ directory: b, spares: [drawer], confirm: yes }), {
    code: 'bad-option',
    message: `The spare key has already signed a recovery statement for ${founders[0]} after round 0. Start this peer to follow that recovery.`,
  });
});

test('signWithSpare signs without a folder what a founder asks for, and nothing for the other one', async () => {
  const { a, b, drawer } = await createPair('apart');
  const asked = await recover({ directory: a, listed: [openedBy(a)], confirm: yes });
  assert.equal(asked.isComplete, false);
  const signed = await signWithSpare({ spare: drawer, opening: asked.opening, confirm: yes });
  const done = await recover({ directory: a, opening: signed.opening, confirm: yes });
  assert.equal(done.isComplete, true);
  const other = await recover({ directory: b, listed: [openedBy(b)], confirm: yes });
  await assert.rejects(signWithSpare({ spare: drawer, opening: other.opening, confirm: yes }), /already/);
  await assert.rejects(
    signWithSpare({ spare: drawer, opening: 'rubbish', confirm: yes }),
    /Cannot read the recovery statement/,
  );
});

const openedBy = (folder: string): PeerId => {
  const store = openStore({ directory: folder, readOnly: true });
  store.close();
  return store.identity.peer;
};

test('recover refuses what is not a spare key of the run, and says what it found', async () => {
  const { a, drawer } = await createPair('bad');
  const file = (name: string, text: string): string => {
    const path = join(directory, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  };
  const other = join(directory, 'other.key');
  const stranger = spareIn(other).peer;
  const text = readFileSync(drawer, 'utf8');
  const key = readFileSync(other, 'utf8').split('-----')[2] as string;
  const cases: [spare: string, message: RegExp][] = [
    [join(directory, 'nowhere.key'), /no such file/],
    [directory, /not a spare key/],
    [file('letter.txt', 'dear founder'), /not a spare key/],
    [file('torn.key', text.slice(0, -60)), /the spare key is damaged/],
    [file('mixed.key', text.replace(text.split('-----')[2] as string, key)), /the spare key is damaged/],
    [file('notes.key', `${text}signed abc\n`), /the spare key is damaged/],
    [join(a, 'key'), /not a spare key/],
    [other, new RegExp(`${stranger} is not a spare key of this run`)],
  ];
  for (const [spare, message] of cases)
    await assert.rejects(
      recover({ directory: a, spares: [spare], confirm: yes }),
      { name: 'RunError', message },
      spare,
    );
  assert.equal(readFileSync(drawer, 'utf8'), text, 'nothing was signed');
});

test('recover says when others can read the spare key', { skip: process.platform === 'win32' }, async () => {
  const { a, drawer } = await createPair('open');
  const plans: RecoveryPlan[] = [];
  chmodSync(drawer, 0o644);
  await recover({ directory: a, spares: [drawer], confirm: async (plan) => plans.push(plan) > 0 });
  assert.deepEqual(plans[0]?.exposed, [drawer]);
  assert.equal(statSync(drawer).mode & 0o777, 0o600);
});

test('a spare key runs no peer', async () => {
  const { a, drawer } = await createPair('peer');
  cpSync(drawer, join(a, 'key'));
  assert.throws(() => openStore({ directory: a }), /is a spare key, which cannot run a peer/);
});
