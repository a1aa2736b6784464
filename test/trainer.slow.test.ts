import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { PeerProcess } from '../packages/cli/src/demo/peer-process.ts';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import { createRun, freshNonce, type PeerEvent, storeRun, textModel } from '../packages/peer/src/index.ts';
import { formatRunLink } from '../packages/run/src/index.ts';
import { openStore } from '../packages/store/src/index.ts';
import { descendantsOf } from './descendants.ts';
import { torchPython } from './torch-python.ts';

const names = ['laptop', 'desktop', 'data-center'] as const;
type Name = (typeof names)[number];
/** More than there is time for: nobody waits for a peer whose trainer starts. */
const rounds = 100_000;

const textOf = (name: string): string =>
  Array.from(
    { length: 600 },
    (_, line) => `${name} says that line ${line} comes after line ${line - 1}, as lines do.`,
  ).join('\n');

/** The processes of PyTorch that `torchrun` has started, by rank. */
const ranksOf = (pid: number): number[] =>
  descendantsOf(pid).filter((each) => {
    const words = readFileSync(`/proc/${each}/cmdline`, 'utf8').split('\0');
    return words.includes('murmuration_trainer') && !words.some((word) => word.endsWith('torchrun'));
  });

let directory = '';
const peers = new Map<Name, PeerProcess>();

before(() => {
  directory = mkdtempSync(join(tmpdir(), 'murmuration-trainer-'));
});
after(async () => {
  await Promise.all([...peers.values()].map((peer) => peer.stop()));
  rmSync(directory, { recursive: true, force: true });
});

const skip = torchPython.skip || (process.platform !== 'linux' && 'it finds processes in /proc');

test('two laptops and a peer that trains by torchrun agree on every round, though one of its ranks is killed', {
  skip,
  timeout: 300_000,
}, async () => {
  const events = new Map<Name, PeerEvent[]>(names.map((name) => [name, []]));
  const waiting: { isMet(): boolean; resolve(): void }[] = [];
  const crashed = Promise.withResolvers<never>();
  crashed.promise.catch(() => undefined);
  const until = (isMet: () => boolean): Promise<void> =>
    Promise.race([
      crashed.promise,
      new Promise<void>((resolve) => {
        if (isMet()) resolve();
        else waiting.push({ isMet, resolve });
      }),
    ]);
  const optionsOf = (name: Name): string[] => [
    ...['--store', join(directory, name), '--data', join(directory, `${name}.txt`)],
    ...['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--device', 'cpu'],
  ];
  const start = async (name: Name, command: string, ...more: string[]): Promise<string> => {
    const peer = new PeerProcess({
      murmur,
      language: name,
      directory: join(directory, name),
      command: [command, ...more, ...optionsOf(name)],
      onEvent(event) {
        events.get(name)?.push(event);
        for (const { isMet, resolve } of waiting) if (isMet()) resolve();
      },
      onCrash: crashed.reject,
    });
    peers.set(name, peer);
    return peer.start();
  };
  const certified = (name: Name) =>
    (events.get(name) ?? []).flatMap((event) => (event.kind === 'certified' ? [event] : []));
  const ownRounds = (name: Name): number => certified(name).filter(({ own }) => own).length;

  for (const name of names) writeFileSync(join(directory, `${name}.txt`), textOf(name));
  const stores = names.map((name) => openStore({ directory: join(directory, name) }));
  const created = createRun({
    name: 'data center',
    nonce: freshNonce(),
    founders: stores.map(({ identity }) => identity.peer),
    rounds,
    steps: 4,
    overlapSteps: 4,
    batch: 4,
    model: textModel({ vocabulary: 260, context: 32, width: 32, layers: 1, heads: 2 }),
    snapshotEvery: 4,
    graceMs: 4_000,
    viewTimeoutMs: 4_000,
  });
  for (const store of stores) store.bindRun(created.runId);
  if (stores[0]) await storeRun(stores[0], created);
  for (const store of stores) store.close();

  const address = await start('laptop', 'start');
  const link = formatRunLink({ runId: created.runId, peers: [address] });
  await start('desktop', 'join', link);
  const launch = `${torchPython.torchrun} --nproc-per-node 2`;
  await start('data-center', 'join', link, '--trainer', 'torch', '--launch', launch);
  await until(() => ownRounds('data-center') >= 2);

  const ranks = ranksOf(peers.get('data-center')?.pid ?? 0);
  assert.equal(ranks.length, 2);
  process.kill(ranks[1] as number, 'SIGKILL');
  await until(() => (events.get('data-center') ?? []).some(({ kind }) => kind === 'trainer-stopped'));
  const before = ownRounds('data-center');
  // One may have been on its way.
  await until(() => ownRounds('data-center') >= before + 3);
  assert.match(peers.get('data-center')?.status?.trainer?.name ?? '', /PyTorch.*2/);

  const roots = new Map(certified('data-center').map(({ round, stateRoot }) => [round, stateRoot]));
  assert.ok(roots.size > 5);
  for (const name of ['laptop', 'desktop'] as const)
    for (const { round, stateRoot } of certified(name))
      if (roots.has(round)) assert.equal(stateRoot, roots.get(round), `${name} at round ${round}`);
});
