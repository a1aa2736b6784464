import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { cidOf, encodeCbor, peerIdOf, sha256 } from '@murmuration/base';
import { concat } from 'uint8arrays/concat';
import { toString as textOf } from 'uint8arrays/to-string';
import { fc } from '../../../../test/properties.ts';
import { formatRunLink, formatRunWord, parseRunLink, RunError, type RunLink } from '../../src/index.ts';

const runId = cidOf(Uint8Array.of(1));
const peerOf = (byte: number): string => peerIdOf(sha256(Uint8Array.of(byte)));

const address = fc.oneof(
  fc.tuple(fc.ipV4(), fc.integer({ min: 1, max: 65_535 })).map(([host, port]) => `/ip4/${host}/tcp/${port}`),
  fc.domain().map((host) => `/dns4/${host}/tcp/443/tls/ws`),
  fc.constantFrom('/ip6/2001:db8::1/tcp/4150', `/ip4/203.0.113.7/tcp/1/p2p/${peerOf(9)}/p2p-circuit`),
  fc.stringMatching(/^[a-z]{1,12}$/).map((name) => `/of-a-later-release/${name}`),
);
const peers = fc.array(
  fc
    .tuple(address, fc.option(fc.integer({ min: 0, max: 3 })))
    .map(([place, peer]) => (peer === null ? place : `${place}/p2p/${peerOf(peer)}`)),
  { maxLength: 8 },
);
const link: fc.Arbitrary<RunLink> = fc.record(
  {
    runId: fc.uint8Array().map((bytes) => cidOf(bytes)),
    peers,
    invitation: fc.uint8Array({ minLength: 1, maxLength: 300 }),
    checkpoint: fc.record(
      {
        height: fc.integer({ min: 1, max: 2 ** 31 }),
        block: fc.uint8Array().map((bytes) => cidOf(bytes, 'dag-cbor')),
      },
      { noNullPrototype: true },
    ),
    secret: fc.uint8Array({ minLength: 32, maxLength: 32 }),
  },
  { requiredKeys: ['runId', 'peers'], noNullPrototype: true },
);
const some: RunLink = {
  runId,
  peers: [`/ip4/203.0.113.7/tcp/4150/p2p/${peerOf(1)}`, `/ip6/2001:db8::1/tcp/4150/p2p/${peerOf(1)}`],
  secret: sha256(Uint8Array.of(3)),
};

const refusal = (text: string): string => {
  try {
    parseRunLink(text);
  } catch (error) {
    assert.ok(error instanceof RunError, String(error));
    assert.equal(error.code, 'bad-link');
    return error.message;
  }
  return assert.fail(`accepted ${text}`);
};

test('formatRunWord writes one word that parseRunLink reads back', async () => {
  await fc.assert(
    fc.property(link, (value) => {
      const word = formatRunWord(value);
      assert.match(word, /^murmur1[1-9A-HJ-NP-Za-km-z]+$/);
      assert.deepEqual(parseRunLink(word), value);
    }),
  );
});

test('formatRunWord writes what every later release must read', () => {
  const { secret: _, ...open } = some;
  const word =
    'murmur1MZiGTGkgwRsZZNVZS1XhXGojfyrZKZYkPTcS7f5Z28higzHUyQbs2HH95fWk7fYCE7675fwjSXBPXSaL4SuGi4QNkBghEFg1y8zchuQHEDdADgQQziUKMT8gn2GMmLxAauft5pyGqLqqGhdSR2hAH';
  assert.equal(formatRunWord(open), word);
  assert.deepEqual(parseRunLink(word), open);
});

test('parseRunLink forgives what chat windows do to either form', async () => {
  const around = [
    "'X'",
    '"X"',
    '<X>',
    '`X`',
    '“X”',
    '(X).',
    'X,',
    'X!',
    '**X**',
    '\u200bX\ufeff',
    '> X\r\n',
    'join X',
  ];
  const inside = ['\u200b', '\u00ad', '\u2060', '\n', '\r\n', ' ', '\u00a0', '\u202f'];
  await fc.assert(
    fc.property(
      link,
      fc.constantFrom(...around),
      fc.array(fc.tuple(fc.nat(), fc.constantFrom(...inside)), { maxLength: 4 }),
      (value, decoration, marks) => {
        for (const text of [formatRunWord(value), formatRunLink(value)]) {
          let pasted = text;
          for (const [at, mark] of marks) {
            const place = at % pasted.length;
            pasted = `${pasted.slice(0, place)}${mark}${pasted.slice(place)}`;
          }
          assert.deepEqual(parseRunLink(decoration.replace('X', () => pasted)), value, pasted);
        }
        assert.deepEqual(parseRunLink(formatRunLink(value).replaceAll('&', '&amp;')), value);
      },
    ),
  );
  assert.deepEqual(parseRunLink(formatRunWord(some).replace('murmur', 'Murmur')), some);
});

test('parseRunLink tells a damaged word from a foreign one', async () => {
  const word = formatRunWord(some);
  await fc.assert(
    fc.property(
      fc.integer({ min: 7, max: word.length - 1 }),
      fc.constantFrom('', '0', 'x', 'xy'),
      (at, letter) => {
        const damaged = `${word.slice(0, at)}${letter}${word.slice(at + 1)}`;
        if (damaged !== word) assert.match(refusal(damaged), /damaged.*Copy the whole link, from murmur1/);
      },
    ),
  );
  assert.match(refusal(word.toLowerCase()), /damaged/);
  assert.match(refusal('murmur1'), /damaged/);
  assert.match(refusal(`murmur1${'z'.repeat(100_000)}`), /damaged/);
  assert.match(
    refusal('bafkreigpax3mvylor6puinczyffvliiqmldefgbgshjtq3f6nuxx6d3dd4'),
    /expected murmur1… or/,
  );
  assert.match(refusal(word.replace('murmur1', 'murmur2')), /newer version/);
});

test('parseRunLink checks each part of a whole word', () => {
  const wordOf = (content: unknown): string => {
    const bytes = encodeCbor(content);
    return `murmur1${textOf(concat([bytes, sha256(bytes).slice(0, 4)]), 'base58btc')}`;
  };
  const r = sha256(Uint8Array.of(1));
  assert.deepEqual(parseRunLink(wordOf({ r, p: [] })), { runId, peers: [] });
  const refused: [unknown, RegExp][] = [
    [1, /a map/],
    [{ p: [] }, /digest of a run/],
    [{ r }, /addresses of a peer/],
    [{ r, p: [[r]] }, /addresses of a peer/],
    [{ r, p: [[null, 'no address']] }, /multiaddr/],
    [{ r, p: [[null, Uint8Array.of(255, 255, 1)]] }, /bytes of a multiaddr.*newer version/],
    [{ r, p: [[null, ...Array.from({ length: 33 }, () => '/a')]] }, /at most 32 peers/],
    [{ r, p: [], i: 1 }, /an invitation/],
    [{ r, p: [], c: [0, r] }, /a trusted block/],
    [{ r, p: [], s: Uint8Array.of(1) }, /secret of 32 bytes/],
    [{ r, p: [], z: 1 }, /newer version/],
  ];
  for (const [content, words] of refused) assert.match(refusal(wordOf(content)), words);
});

for (const shell of ['bash', 'zsh', 'sh'])
  test(`${shell} hands on a word as it is, alone and before options`, async (context) => {
    if (spawnSync(shell, ['-c', 'true']).error) return context.skip(`${shell} is not installed`);
    const script = 'process.stdout.write(JSON.stringify(process.argv.slice(1)))';
    await fc.assert(
      fc.property(link, (value) => {
        const word = formatRunWord(value);
        const line = `"${process.execPath}" -e '${script}' ${word} --data texts`;
        const { stdout, stderr } = spawnSync(shell, ['-c', line], { encoding: 'utf8' });
        assert.equal(stdout, JSON.stringify([word, '--data', 'texts']), stderr);
        assert.equal(spawnSync(shell, ['-c', `echo ${word}`], { encoding: 'utf8' }).stdout, `${word}\n`);
      }),
      { numRuns: 5 },
    );
  });
