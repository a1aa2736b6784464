/** Takes apart what real peers send. What is not in `packages/peer/src/sent/leaving-kinds.ts` must not leave. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { IdentifyResult } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { cidOf, decodeCbor, decodeRunConfig, type PeerId, type RunConfig } from '@murmuration/base';
import { decodeDelta, deltaLimits, encodeDelta } from '@murmuration/delta';
import { blobAskedFor, type Outgoing } from '@murmuration/network';
import { createPeer, type Peer, type PeerInit } from '@murmuration/peer';
import type { Testimony } from '@murmuration/protocol';
import {
  checkpointLink,
  join as joinRun,
  openSent,
  parseRunLink,
  peerOf,
  readSent,
  settingsOf,
  train,
} from '@murmuration/run';
import { planOf, seeded, simulate } from '@murmuration/simulator';
import { openStore } from '@murmuration/store';
import { startPeer, startPeers, startRogue, type TestPeer, until } from '../packages/network/test/peers.ts';
import {
  type Leaving,
  leavingElsewhere,
  leavingKinds,
  libraryKinds,
  ownProtocols,
} from '../packages/peer/src/sent/leaving-kinds.ts';
import { SentNotes } from '../packages/peer/src/sent/note-sent.ts';
import { createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { amendableRun, inStore } from './amend/amended-run.ts';
import { enterFolder, peerOptions } from './train/local-peer.ts';
import { writeSiteTable } from './train/site-tables.ts';
import { virtualTest } from './virtual-test.ts';

/** Fields by their kinds. */
type Fields = Map<string, Set<string>>;

const kinds: Readonly<Record<string, Leaving>> = leavingKinds;

const listed = (kind: string): Set<string> =>
  new Set(Object.values(kinds[kind]?.fields ?? {}).flatMap((names) => names.split(' ')));

/** The map or list that bytes are, if they are one, by the first of them (RFC 8949, 3.1). */
function partsIn(bytes: Uint8Array): object | undefined {
  const type = (bytes[0] ?? 0) >> 5;
  if (bytes.length < 16 || (type !== 4 && type !== 5)) return undefined;
  try {
    const value = decodeCbor(bytes);
    return typeof value === 'object' && !(value instanceof Uint8Array) ? (value ?? undefined) : undefined;
  } catch {
    return undefined;
  }
}

/** Notes each field of a value, whatever it is; a statement inside of it is a kind of its own. */
function takeApart(value: unknown, kind: string, path: string, fields: Fields): void {
  const parts = value instanceof Uint8Array ? partsIn(value) : value;
  if (Array.isArray(parts) && parts.length > 0) for (const part of parts) takeApart(part, kind, path, fields);
  else if (
    typeof parts === 'object' &&
    parts !== null &&
    !Array.isArray(parts) &&
    !ArrayBuffer.isView(parts)
  ) {
    const named = parts as Readonly<Record<string, unknown>>;
    const isStatement = typeof named.kind === 'string' && 'body' in named;
    const [within, at] = isStatement ? [named.kind as string, ''] : [kind, path && `${path}.`];
    for (const [name, part] of Object.entries(named)) takeApart(part, within, `${at}${name}`, fields);
  } else fields.set(kind, (fields.get(kind) ?? new Set()).add(path));
}

/** Of a list or map that is empty, and of `null`, its own name is there alone. */
const isListed = (name: string, names: ReadonlySet<string>): boolean =>
  names.has(name) || [...names].some((one) => one.startsWith(`${name}.`));

function assertListed(fields: Fields): void {
  const missing = [...fields].flatMap(([kind, names]) =>
    [...names].filter((name) => !isListed(name, listed(kind))).map((name) => `${kind}: ${name}`),
  );
  assert.deepEqual(missing, [], 'these leave a peer and are not in leaving-kinds.ts');
}

const gossiped = (bytes: Uint8Array, fields: Fields): void => {
  for (const statement of decodeCbor(bytes) as Uint8Array[]) takeApart(statement, 'nothing', '', fields);
};

test('every field that peers gossip is listed, and every listed field is gossiped', () => {
  const fields: Fields = new Map();
  const names =
    'late-guest old-backup extended lost-farewell silent reopened two-notarizations consortium time-zones';
  for (const name of names.split(' ')) {
    const plan = planOf(name);
    assert.ok(plan, name);
    simulate(seeded(plan, 0), { onMessage: (bytes) => gossiped(bytes, fields) });
  }
  assertListed(fields);
  const unseen = [...fields.keys()].flatMap((kind) =>
    [...listed(kind).difference(fields.get(kind) ?? new Set())].map((name) => `${kind}: ${name}`),
  );
  // These runs ask for no promises and are not open to strangers.
  assert.deepEqual(
    unseen.filter((name) => !/^contribution: body\.(claim|testimony)/.test(name)),
    [],
  );
});

/** A delta is its listed parts and nothing else: its bytes follow from them. */
function takeDeltaApart(bytes: Uint8Array, run: RunConfig, fields: Fields): void {
  const decoded = decodeDelta(bytes, deltaLimits(run));
  takeApart(decoded, 'delta', '', fields);
  const { delta, header, settings, moments, statistics } = decoded;
  const vector = new Float32Array(delta.length);
  delta.indices.forEach((index, at) => {
    vector[index] = delta.values[at] as number;
  });
  assert.deepEqual(encodeDelta(vector, header, settings, moments, statistics), bytes);
}

/** What a message says, by what it is. */
function takeMessageApart(message: Outgoing, notes: SentNotes, run: RunConfig, fields: Fields): void {
  if (message.protocol === 'gossip') {
    gossiped(message.bytes, fields);
    return;
  }
  const [thing] = notes.thingsIn(message);
  const kind = ownProtocols[message.protocol] === 'pool' ? 'pool' : (thing?.kind ?? '');
  const isBlob = ownProtocols[message.protocol] === 'relay' && kind !== 'question';
  const bytes = isBlob ? message.bytes.subarray(1) : message.bytes;
  if (kind === 'delta') takeDeltaApart(bytes, run, fields);
  else if (isBlob || ownProtocols[message.protocol] === 'relay')
    takeApart(bytes, kind, partsIn(bytes) ? '' : 'bytes', fields);
  else takeApart(decodeCbor(bytes), kind, '', fields);
}

/** A delta that was sent can be opened, and says what its author announced. */
async function assertOpens(directory: string, author: PeerId): Promise<void> {
  const { lines } = readSent({ directory });
  const sent = lines.findLast(({ kind }) => kind === 'delta');
  const hash = sent?.name?.slice(0, 20) ?? '';
  const { name, delta } = await openSent(directory, hash);
  assert.equal(name, sent?.name);
  assert.ok(delta);
  assert.deepEqual([delta.author, delta.bytes, delta.announced?.blob], [author, sent?.size, name]);
  const { tensors, values, parameters } = delta;
  assert.equal(
    tensors.reduce((sum, tensor) => sum + tensor.values, 0),
    values,
  );
  assert.ok(values > 0 && values < parameters && tensors.every(({ largest }) => largest > 0));
  await assert.rejects(openSent(directory, 'bafk'), { name: 'RunError', code: 'bad-hash' });
  await assert.rejects(openSent(directory, 'nothing'), { name: 'RunError', code: 'bad-hash' });
}

test('every field that peers send each other is listed; the book has each delta and state', async (t) => {
  const tiny = await createTinyRun({ rounds: 8 });
  const peers: Peer[] = [];
  t.after(async () => {
    await Promise.all(peers.map((peer) => peer.stop()));
    tiny.remove();
  });
  const sent: Outgoing[][] = [];
  const happened = new Set<string>();
  const start = async (link: Partial<PeerInit>, bootstrap: readonly string[]): Promise<Peer> => {
    const messages: Outgoing[] = [];
    sent.push(messages);
    const directory = tiny.store(peers.length);
    const config = { directory, data: [tiny.text], ...loopback, bootstrap: [...bootstrap], nickname: 'Ana' };
    const init = { runId: tiny.runId, ...link, serves: true, config };
    const peer = await createPeer(init, {
      onEvent: ({ kind }) => happened.add(kind),
      onSend: (message) => messages.push(message),
    });
    peers.push(peer);
    return peer;
  };
  const reaches = (peer: Peer, round: number): Promise<void> =>
    until(`round ${round}`, () => peer.status().round >= round);
  const founder = await start({}, []);
  await reaches(founder, 3);
  await reaches(await start({}, founder.addresses()), 8);
  const { peers: addresses, ...link } = parseRunLink(await checkpointLink(tiny.store(0)));
  await start(link, addresses);
  await until('a state is installed', () => happened.has('installed'));
  await Promise.all(peers.map((peer) => peer.stop()));

  const fields: Fields = new Map();
  for (const [index, messages] of sent.entries()) {
    const store = openStore({ directory: tiny.store(index), readOnly: true });
    const run = decodeRunConfig((await store.getBlob(tiny.runId)) as Uint8Array);
    const notes = new SentNotes(store);
    notes.open(tiny.runId, run);
    for (const message of messages) takeMessageApart(message, notes, run, fields);
    const things = messages.flatMap((message) => notes.thingsIn(message));
    const noted = store.sent();
    for (const { kind, name } of things)
      if (name !== undefined)
        assert.ok(
          noted.some((line) => line.kind === kind && line.name === name),
          `${kind} ${name}`,
        );
    const bytesOf = (lines: readonly { readonly kind: string; readonly bytes: number }[]): number =>
      lines.filter(({ kind }) => kind === 'vote').reduce((sum, { bytes }) => sum + bytes, 0);
    assert.equal(bytesOf(noted), bytesOf(things));
    store.close();
  }
  await assertOpens(tiny.store(0), founder.id);
  assertListed(fields);
  for (const kind of [
    'contribution',
    'delta',
    'state',
    'settings',
    'graph',
    'ledger',
    'question',
    'meeting',
    'notice',
  ])
    assert.ok(fields.has(kind), `expected a message of kind ${kind}`);
  assert.ok(fields.get('notice')?.has('notices.nickname'));
});

virtualTest('an amendment sends only listed fields, and never its secret', async (t) => {
  const { start } = await amendableRun(t, { trusted: { earlyStopping: false } });
  const founder = await start(0);
  const friend = await start(1, founder.link);
  await friend.reaches(2);
  await friend.follows(await founder.amend({ learningRate: 0.001 }));
  await Promise.all([founder.follows(await founder.amend({ newSecret: true })), friend.needs('link')]);
  await Promise.all([founder.peer.stop(), friend.peer.stop()]);
  const run = await settingsOf(founder.directory);
  const fields: Fields = new Map();
  await inStore(founder.directory, (store) => {
    const notes = new SentNotes(store);
    notes.open(store.runId, run);
    for (const message of founder.sent) takeMessageApart(message, notes, run, fields);
    assert.ok(founder.sent.every(({ bytes }) => !Buffer.from(bytes).includes(Buffer.from(store.runSecret))));
  });
  assertListed(fields);
  assert.ok(fields.get('notice')?.has('notices.successor') && fields.get('settings')?.has('follows.state'));
});

virtualTest('a pool sends only listed fields, and the book has each delta of a volunteer', async (t) => {
  const { start } = await amendableRun(t, { pools: { roundMs: 500 } });
  const host = await start(0, {}, { pool: 1 });
  const placed = await start(1, host.link);
  await until('it has a receipt', () =>
    inStore(placed.directory, (store) => Boolean(store.getSetting('receipts'))),
  );
  const queued = await start(2, host.link);
  await until('the second one is queued', () => queued.events.some(({ state }) => state === 'queued'));
  const run = await settingsOf(host.directory);
  const fields: Fields = new Map();
  for (const { peer, directory, sent } of [queued, placed, host]) {
    await peer.stop();
    await inStore(directory, (store) => {
      const notes = new SentNotes(store);
      notes.open(store.runId, run);
      for (const message of sent) takeMessageApart(message, notes, run, fields);
    });
  }
  assertListed(fields);
  for (const name of ['blob', 'position', 'receipt.tokens']) assert.ok(fields.get('pool')?.has(name), name);
  assert.ok(placed.sent.every(({ protocol }) => protocol !== 'gossip'));
  const { lines } = readSent({ directory: placed.directory });
  const delta = lines.findLast(({ kind }) => kind === 'delta');
  assert.deepEqual(
    lines.filter(({ name }) => name === delta.name).map(({ kind, to }) => [kind, to]),
    ['contribution', 'delta'].map((kind) => [kind, [host.peer.id]]),
  );
  assert.equal((await openSent(placed.directory, delta.name)).delta?.author, placed.peer.id);
});

virtualTest(
  'with --privacy a peer says what was spent, and its tokens and loss are the same whatever it reads',
  async (t) => {
    const tiny = await createTinyRun({
      rounds: 1_000,
      batch: 8,
      privacy: { asked: null },
      scores: { weigh: true },
    });
    const before = process.env.MURMUR_PRIVACY_LEDGER;
    process.env.MURMUR_PRIVACY_LEDGER = join(tiny.directory, 'budget');
    const texts = join(tiny.directory, 'texts');
    mkdirSync(texts);
    for (let number = 0; number < 300; number++)
      writeFileSync(join(texts, `${number}.txt`), `document ${number} says `.repeat(20 + (number % 7)));
    const privacy = { epsilon: 8, delta: 1e-4, unit: 'document' };
    const fields: Fields = new Map();
    const said: Record<string, unknown>[] = [];
    const peers: Peer[] = [];
    t.after(async () => {
      await Promise.all(peers.map((peer) => peer.stop()));
      if (before === undefined) delete process.env.MURMUR_PRIVACY_LEDGER;
      else process.env.MURMUR_PRIVACY_LEDGER = before;
      tiny.remove();
    });
    const onSend = ({ protocol, bytes }: Outgoing): void => {
      if (protocol !== 'gossip') return;
      gossiped(bytes, fields);
      for (const statement of decodeCbor(bytes) as Uint8Array[]) {
        const { kind, body } = decodeCbor(statement) as { kind: string; body: Record<string, unknown> };
        if (kind === 'contribution') said.push(body);
      }
    };
    const config = { directory: tiny.store(0), data: [texts], ...loopback, privacy };
    const founder = await createPeer({ runId: tiny.runId, config }, { onSend });
    peers.push(founder);
    const observer = {
      directory: tiny.store(1),
      ...loopback,
      role: 'observer',
      bootstrap: founder.addresses(),
    } as const;
    peers.push(await createPeer({ runId: tiny.runId, config: observer }));
    await until('it has announced some deltas', () => new Set(said.map(({ blob }) => blob)).size >= 4);
    for (const { loss, tokens, steps, claim, testimony } of said) {
      assert.deepEqual([loss, Number(tokens) / Number(steps)], [0, 8 * 32]);
      assert.deepEqual(claim, { ...privacy, mechanism: 'gaussian' });
      const { scores, results } = testimony as Testimony;
      assert.deepEqual([scores, results], [null, null]);
    }
    assertListed(fields);
    const seen = [...(fields.get('contribution') ?? [])];
    const unseen = [...listed('contribution')].filter(
      (name) => !seen.some((one) => `${name}.`.startsWith(`${one}.`)),
    );
    assert.deepEqual(
      unseen,
      ['body.testimony.improving', 'body.testimony.best'],
      'all but what a private peer never sends',
    );
    const spent = readSent({ directory: tiny.store(0) }).lines.flatMap((line) =>
      line.kind === 'contribution' ? (line.spent ?? Number.NaN) : [],
    );
    assert.ok(
      spent.length >= 4 && spent.every((value, index) => value > (spent[index - 1] ?? 0)),
      `${spent}`,
    );
  },
);

virtualTest(
  'every field of secure aggregation is listed, and the book has each masked statement',
  async (t) => {
    const peers: Peer[] = [];
    t.after(() => Promise.all(peers.map((peer) => peer.stop())));
    enterFolder(t);
    const sites = ['a', 'b', 'c'].map(peerOf);
    function site(directory: string) {
      writeSiteTable(directory);
      return { ...peerOptions, directory, data: [`${directory}.csv`], sites };
    }
    const sent: Outgoing[] = [];
    const { link, peer } = await train({
      ...site('a'),
      label: 'outcome',
      rounds: 3,
      onSend: (message) => sent.push(message),
    });
    peers.push(peer);
    for (const name of ['b', 'c']) peers.push((await joinRun(link, site(name))).peer);
    await until('all sums are made', () => peers.every((each) => each.status().secure?.complete));
    const { lines } = readSent({ directory: 'a' });
    const fields: Fields = new Map();
    for (const { protocol, bytes, request } of sent) {
      if (ownProtocols[protocol] === 'notice') takeApart(decodeCbor(bytes), 'notice', '', fields);
      if (ownProtocols[protocol] === 'masked') {
        const message = decodeCbor(bytes);
        takeApart(message, request ? 'masked' : 'question', '', fields);
        const isLogged = lines.some(({ kind, name }) => kind === 'masked' && name === cidOf(bytes, 'raw'));
        assert.equal(isLogged, message.site === peer.id);
      }
      const blob = ownProtocols[protocol] === 'relay' && request && partsIn(bytes.subarray(1));
      if (blob?.site !== peer.id) continue;
      takeApart({ ...blob, answer: blob.answer && { ...blob.answer, query: null } }, 'masked', '', fields);
      assert.ok(lines.some(({ kind, name }) => kind === 'masked' && name === blobAskedFor(request)));
    }
    assertListed(fields);
    assert.ok(fields.get('question')?.has('site'));
    assert.ok(fields.get('masked')?.has('answer.masked') && fields.get('notice')?.has('notices.transcripts'));
  },
);

test('every protocol that a peer speaks is listed, and what it says of itself and of its copies', async (t) => {
  const [first, second] = (await startPeers(t, 2)) as [TestPeer, TestPeer];
  const copy = await startPeer(t, 2, { bootstrap: first.network.addresses() });
  await until('both know', () => second.copies.length > 0 && copy.copies.length > 0);
  const { node } = await startRogue(t, 9, []);
  const met = new Promise<IdentifyResult>((resolve) => {
    node.addEventListener('peer:identify', ({ detail }) => resolve(detail), { once: true });
  });
  await node.dial(multiaddr(first.network.addresses()[0] as string));
  const { protocols, agentVersion = '' } = await met;
  const unlisted = protocols.filter(
    (name) => !ownProtocols[name] && !libraryKinds.some(([part]) => name.includes(part)),
  );
  assert.deepEqual(unlisted, []);
  assert.match(agentVersion, /^murmuration\/[\d.]+(-dev)? format\/\d+ start\/[0-9a-f-]+$/);

  const fields: Fields = new Map();
  for (const { protocol, bytes } of [first, second, copy].flatMap(({ sent }) => sent))
    takeApart(decodeCbor(bytes), ownProtocols[protocol] ?? protocol, '', fields);
  assertListed(fields);
  assert.ok(fields.has('copy'));
});

test('whatever is unprotected says when', () => {
  for (const [kind, { fields, notes }] of Object.entries({ ...kinds, ...leavingElsewhere } as typeof kinds))
    for (const name of fields.unprotected?.split(' ') ?? []) assert.ok(notes?.[name], `${kind}: ${name}`);
});
