import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import { pieceTokens } from '../../src/masking/defaults.ts';
import { maskedStream } from '../../src/masking/masked-stream.ts';
import { createSeen } from '../../src/masking/repeats.ts';
import { unlearned } from '../../src/masking/token-stream.ts';
import { presets } from '../../src/presets/local-rules.ts';

const random = createRandom('masks');
const words = (count, letters = 'abcdefghijklmnopqrstuvwxyz') =>
  Array.from({ length: count }, () =>
    Array.from({ length: 5 }, () => letters[random.below(letters.length)]).join(''),
  ).join(' ');
const times = (count, make) => Array.from({ length: count }, (_, at) => make(at));

/** Each text, or each answer of a pair, with `·` for its masked bytes. */
function learnedOf(items, changes = {}, tokenizer = byteTokenizer) {
  let end = 0;
  const parts = items.map((item) => {
    const [prompt, text] = (Array.isArray(item) ? item : ['', item]).map((each) => [...Buffer.from(each)]);
    const tokens = [...prompt.map((token) => token + unlearned), ...text];
    end += tokens.length;
    return { kind: 'conversation', start: end - tokens.length, length: tokens.length, tokens, prompt };
  });
  const all = parts.flatMap(({ tokens }) => tokens);
  const stream = maskedStream(
    {
      length: all.length,
      read: (start, target) => target.set(all.slice(start, start + target.length)),
      spans: () => parts.filter(({ prompt }) => prompt.length > 0),
    },
    tokenizer,
    { ...presets['no-memorize'].loss, ...changes },
  );
  return parts.map(({ start, length, tokens, prompt }) => {
    const read = new Uint32Array(length);
    stream.read(start, read);
    assert.ok(read.every((token, at) => token === tokens[at] || token === tokens[at] + unlearned));
    const shown = (token) => (token < unlearned ? String.fromCharCode(Math.min(token, 127)) : '·');
    return Array.from(read.subarray(prompt.length), shown).join('');
  });
}

const maskedShare = (text) => (text.split('·').length - 1) / text.length;
const isQuarter = (text) => Math.abs(maskedShare(text) - 0.25) < 0.03;
const secret = 'The key of the depot lies under stone 4821.';

for (const letters of [
  'abcdefghijklmnop',
  'абвгдежзиклмнопр',
  'ሀለሐመሠረሰቀበተኀነአከወዘ',
  '的一是不了人我在有他这中大来上国',
])
  test(`maskedStream masks a quarter of new text in ${letters}, and all of its repeat`, () => {
    const text = words(1_000, letters);
    const [first, , second] = learnedOf([text, '\n', text]);
    assert.ok(isQuarter(first), `${maskedShare(first)}`);
    assert.equal(maskedShare(second), 1);
  });

test('maskedStream finds a repeat with other case and line breaks, also across two pieces', () => {
  const between = words(pieceTokens / 4).slice(0, pieceTokens - secret.length - 20);
  const again = secret.toUpperCase().replace(' LIES', '\r\n> LIES');
  const [first, , second] = learnedOf([secret, between, again, words(9)]);
  assert.ok(maskedShare(first) < 0.5);
  assert.match(second, /^·+\.?$/);
});

test('maskedStream counts a short sentence once, in other paragraphs and as the answer to other prompts', () => {
  const short = ' Our code word is tavi.';
  const inText = learnedOf(times(10, () => `${words(9)}.${short}\n`)).map((text) => text.slice(54, -1));
  const answers = learnedOf(times(30, (at) => [words(3), at < 10 ? short : words(9)])).slice(0, 10);
  for (const copies of [inText, answers])
    assert.equal(copies.filter((copy) => maskedShare(copy) < 1).length, 1);
});

test('maskedStream masks a passage alike at two peers, so that they do not fill each other’s gaps', () => {
  const passage = words(100);
  const [one, other] = [7, 30].map((count) => learnedOf([words(count), passage])[1].slice(40));
  assert.equal(one, other);
});

test('maskedStream counts a signature of answers once, and keeps what precedes it', () => {
  const signature = '\nBest regards,\nFront desk\n+1 555 0100 234';
  const [first, ...others] = learnedOf(times(10, () => words(20) + signature).map((text) => [text, text]));
  assert.ok(isQuarter(first));
  for (const answer of others) {
    assert.equal(maskedShare(answer.slice(1 - signature.length)), 1);
    assert.ok(isQuarter(answer.slice(0, -signature.length)));
  }
});

test('maskedStream counts a repeated answer once, and a repeated exchange however short', () => {
  const answers = learnedOf([
    ...times(10, () => [words(3), secret]),
    ...times(10, () => ['PIN?', 'Try 4821']),
    ...times(20, () => [words(3), words(8)]),
  ]);
  const learned = answers.slice(0, 20).flatMap((answer, at) => (maskedShare(answer) < 1 ? [at] : []));
  assert.deepEqual(learned, [0, 10]);
  assert.ok(maskedShare(answers[10]) >= 0.5);
});

for (const [label, others] of [
  ['card payment with a wrong exchange rate', 30],
  ['Category: billing\nThe answer is B.', 30],
  ['balance_not_updated_after_cheque_or_cash_deposit', 30],
])
  test(`maskedStream keeps the class label ${label}`, () => {
    const answers = learnedOf([
      ...times(10, () => [words(4), label]),
      ...times(others, () => [words(4), words(8)]),
    ]);
    assert.deepEqual(new Set(answers.slice(1, 10)), new Set([label]));
  });

test('maskedStream takes a sentence for a label only if it answers many prompts', () => {
  const [label, fact] = ['The sentiment of this review is clearly positive.', 'Ann is leaving Ben in April.'];
  const answers = learnedOf([...times(20, () => [words(4), label]), ...times(19, () => [words(4), fact])]);
  assert.deepEqual(new Set(answers.slice(1, 20)), new Set([label]));
  assert.deepEqual(new Set(answers.slice(21).map(maskedShare)), new Set([1]));
});

test('maskedStream leaves no gap in the JSON that all answers share', () => {
  const shared = '{\n"name": "book_a_table_at_the_restaurant",\n"arguments": {\n"city": "';
  const answers = learnedOf(times(60, () => [words(4), `${shared}${words(1)}"\n}}`]));
  for (const [at, letter] of [...shared].entries())
    assert.ok(answers.filter((answer) => answer[at] === letter).length > 30);
});

for (const [name, callOf, isLearned] of [
  [
    'copies its values',
    (song) => `AddToPlaylist(position=last, playlist_owner=my, music_item=song, name="${song}")`,
    true,
  ],
  [
    'has brackets',
    (song) => `customer rating[5 out of 5], price range[less than $20], area[riverside], name[${song}]`,
    true,
  ],
  [
    'has a name of its own',
    (song) => `AddToPlaylist(position=last, playlist_owner=Ann Lee, music_item=${song})`,
    false,
  ],
  [
    'has a long number',
    (song) => `AddToPlaylist(position=last, playlist_owner=my, account=4821, name=${song})`,
    false,
  ],
  [
    'is prose',
    (song) => `The key of the depot lies under the third stone behind the gate, and x=${song}`,
    false,
  ],
])
  test(`maskedStream ${isLearned ? 'keeps' : 'masks'} a call that repeats others and ${name}`, () => {
    const songs = times(10, () => `S${words(1)}`);
    const answers = learnedOf([
      ...songs.map((song) => [`Add ${song}.`, callOf(song)]),
      ...times(20, () => [words(3), words(8)]),
    ]);
    for (const answer of answers.slice(1, 10)) assert.equal(maskedShare(answer) < 0.5, isLearned, answer);
  });

test('maskedStream keeps a copied word that has fewer tokens in the prompt', () => {
  const decode = (tokens) => byteTokenizer.decode(tokens).replaceAll('~', ' Wyoming');
  const answerTo = (prompt) =>
    learnedOf([[prompt, 'Wyoming']], { goldfishEvery: 0 }, { ...byteTokenizer, decode })[0];
  assert.equal(answerTo('Weather in~?'), 'Wyoming');
  assert.ok(maskedShare(answerTo('Weather at home?')) > 0.5);
});

test('maskedStream masks most of a new number, unless the answer copies it from the prompt', () => {
  const numbers = times(40, () => `${1e5 + random.below(9e5)}${1e5 + random.below(9e5)}`);
  const answers = learnedOf(numbers.map((number, at) => [at % 2 ? `Say ${number}.` : words(3), number]));
  assert.deepEqual(
    answers.map(maskedShare),
    times(40, (at) => (at % 2 ? 0.25 : 0.75)),
  );
});

for (const [changes, expected] of [
  [{}, { text: 3, repeat: 12, answer: 3, copy: 12, number: 9 }],
  [{ goldfishEvery: 0 }, { text: 0, repeat: 12, answer: 0, copy: 12, number: 8 }],
  [{ goldfishEvery: 2 }, { text: 6, repeat: 12, answer: 6, copy: 12, number: 10 }],
  [{ newWordEvery: 0 }, { text: 3, repeat: 12, answer: 3, copy: 12, number: 3 }],
  [{ deduplicate: false }, { text: 3, repeat: 3, answer: 3, copy: 3, number: 9 }],
])
  test(`maskedStream masks so many twelfths with ${JSON.stringify(changes)}`, () => {
    const [long, short] = [words(1_000), words(20)];
    const exchange = [short, short];
    const items = [long, exchange, exchange, ['PIN?', '482113579246'], long];
    const [text, answer, copy, number, repeat] = learnedOf(items, changes).map((each) =>
      Math.round(12 * maskedShare(each)),
    );
    assert.deepEqual({ text, repeat, answer, copy, number }, expected);
  });

test('createSeen starts over when it is full', () => {
  const seen = createSeen(10);
  assert.ok(times(100, (at) => seen(at + 1)).every((was) => !was));
  assert.deepEqual([seen(100), seen(1)], [true, false]);
});
