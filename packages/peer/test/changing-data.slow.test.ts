import assert from 'node:assert/strict';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { noteProtected } from '@murmuration/budget';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import { inWorld, virtualTest } from '../../../test/virtual-test.ts';
import type { PeerEvent } from '../src/index.ts';
import { privacyLedger } from '../src/privacy/ledger-folder.ts';
import { createStage, type StagedPeer } from './stage.ts';

/** With slow steps, few rounds pass until the peer looks at its files again. */
const slowPeerTest = (name: string, story: () => Promise<void>) =>
  test(name, () => inWorld(story, { gradientMs: 2_000 }));

const phrase = 'Zebulon withdrew';
const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };

const letters = (name: string, count: number): string =>
  Array.from({ length: count }, (_, at) => `{"text":"${`${name} wrote letter ${at}. `.repeat(12)}"}\n`).join(
    '',
  );

/** As text or as tokens, which are 16 bits for each byte. */
const hasPhrase = (folder: string): boolean =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => join(folder, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .some((path) => readFileSync(path, 'latin1').replaceAll('\0', '').includes(phrase));

async function setUp() {
  const stage = await createStage(undefined, { rounds: 100_000 });
  const data = join(stage.run.directory, 'data');
  mkdirSync(data);
  writeFileSync(join(data, 'a.jsonl'), letters(phrase, 50));
  writeFileSync(join(data, 'b.jsonl'), letters('Bo', 150));
  return { ...stage, data };
}

/** Makes a change, and returns the events from there on, once these have come in this order. */
async function after({ events, until }: StagedPeer, change: () => void, ...kinds: PeerEvent['kind'][]) {
  let at = events.length;
  const from = at;
  change();
  for (const kind of kinds) {
    const place = (): number => events.findIndex((event, index) => index >= at && event.kind === kind);
    await until(() => place() >= 0);
    at = place() + 1;
  }
  return events.slice(from);
}

const filesIn = (events: readonly PeerEvent[]): number[] =>
  events.flatMap((event) => (event.kind === 'documents' ? [event.files] : []));

slowPeerTest('a peer follows its files, also through a time without usable ones', async () => {
  const { run, start, data } = await setUp();
  const peer = await start({ data: [data], niceness: 0 });
  await after(peer, () => undefined, 'certified');
  assert.ok(hasPhrase(join(run.store(0), 'engine', 'texts')));

  const withdraw = (): void => {
    rmSync(join(data, 'a.jsonl'));
    writeFileSync(join(data, 'half.parquet'), 'PAR1\0\0\0');
  };
  const first = await after(peer, withdraw, 'data-changed', 'files-skipped', 'contributed', 'certified');
  assert.deepEqual(filesIn(first), [1]);

  await after(peer, () => rmSync(join(data, 'b.jsonl')), 'data-unusable', 'opened', 'status', 'status');
  const { rests, votes } = peer.peer.status();
  assert.deepEqual([rests?.reason, votes], ['data', true]);

  const add = (): void => writeFileSync(join(data, 'c.jsonl'), letters('Cy', 150));
  await after(peer, add, 'data-changed', 'trains-on', 'contributed', 'certified');
  await peer.peer.stop();
  assert.ok(!hasPhrase(run.store(0)));
  const kinds = peer.events.map(({ kind }) => kind);
  assert.equal(kinds.filter((kind) => kind === 'data-changed').length, 3);
  assert.ok(!kinds.includes('vote-key-renewed') && !kinds.includes('engine-restarted'));
});

slowPeerTest('a reload refuses a copy of protected data, as a start does', async () => {
  const { run, start, data } = await setUp();
  const secret = join(run.directory, 'secret.jsonl');
  writeFileSync(
    secret,
    Array.from({ length: 300 }, (_, at) => `{"text":"Patient ${at} has finding ${at ** 3}"}\n`).join(''),
  );
  noteProtected(privacyLedger(), [secret], guarantee);
  const peer = await start({ data: [data], niceness: 0 });
  await after(peer, () => undefined, 'certified');
  const events = await after(peer, () => cpSync(secret, join(data, 'copy.jsonl')), 'data-unusable', 'opened');
  assert.match(
    events.find((event) => event.kind === 'data-unusable')?.reason ?? '',
    /is protected by differential/,
  );
  assert.deepEqual(filesIn(events), []);
});

slowPeerTest(
  'a private peer continues its budget, and erases what was removed while it was stopped',
  async () => {
    const { run, start, data } = await setUp();
    const peer = await start({ data: [data], niceness: 0, privacy: guarantee });
    await after(peer, () => undefined, 'certified');
    await after(peer, () => utimesSync(join(data, 'b.jsonl'), 5, 5), 'data-changed');
    const spent = (): number[] =>
      peer.events.flatMap((event) => (event.kind === 'status' && event.status.privacy?.spent) || []);
    await after(peer, () => undefined, 'opened', 'contributed', 'status');
    assert.deepEqual(
      spent(),
      spent().toSorted((left, right) => left - right),
    );
    await peer.peer.stop();
    assert.ok(hasPhrase(run.store(0)));
    writeFileSync(join(data, 'a.jsonl'), letters('Ada', 50));
    const again = await start({ data: [data], niceness: 0 });
    await after(again, () => undefined, 'contributed');
    assert.ok((again.peer.status().privacy?.spent ?? 0) > Math.max(...spent()));
    await again.peer.stop();
    assert.ok(!hasPhrase(run.store(0)));
  },
);

virtualTest(
  'arrays that are cut off while they are trained on pause the peer, and new ones resume a converged run',
  async () => {
    const model = { graph: classifier(), data: { kind: 'arrays' } } as const;
    const { run, start } = await createStage(undefined, {
      rounds: 100_000,
      steps: 20,
      model,
      trusted: { earlyStopping: true },
    });
    const data = writeSamples(join(run.directory, 'arrays'), 200);
    const peer = await start({ data: [data], niceness: 0 });
    await after(peer, () => undefined, 'contributed');
    await after(peer, () => writeFileSync(join(data, 'pixels.npy'), ''), 'data-unusable', 'opened');
    await after(peer, () => writeSamples(data, 200), 'data-changed', 'samples', 'contributed', 'converged');
    await after(peer, () => writeSamples(data, 200), 'data-changed', 'resumed', 'contributed', 'converged');
  },
);
