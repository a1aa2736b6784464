import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createInput } from '@murmuration/datasets';
import { recipeOf } from '@murmuration/recipe';
import { isTaggedAt, Tags, unpredicted } from '@murmuration/recipe/ingredients';
import { byteTokenizer } from '@murmuration/tokenizer';
import { withGenerativeReplay } from '../../src/replay/replayed-text.ts';

const [end, user, assistant, context] = [257, 258, 259, 200];
const bytes = (text: string) => [...byteTokenizer.encode(text)];
const promptOf = (text: string, system = 'Be kind') => [
  ...bytes(system),
  user,
  ...bytes(text),
  end,
  assistant,
];
const tokenizer = { ...byteTokenizer, generationPrompt: ([{ content }]) => promptOf(content) };
const tags = new Tags(tokenizer, (peer) => `run/${peer}`, true);
const body = [...bytes('drawn'), end, ...unpredicted([assistant]), ...bytes('kept')];

/** The predicted text of each row of 40 steps of 8 samples, without the check of a tag and the cue. */
async function learned({
  ask = (at) => `q${at}`,
  memorize,
  set,
  allowsTag = true,
  share = 0,
  rows = 8,
  onGrade,
}) {
  const source = () => ({
    position: 0,
    grader: () => onGrade,
    sequences() {
      const sample = () => [...unpredicted(promptOf(ask(this.position++), 'Hush')), ...bytes('yes')];
      return Array.from({ length: 8 }, () => Uint32Array.from(sample()));
    },
  });
  const drawn = {
    allowsTag,
    prepare: async () => share,
    pick: () => ({ peer: 'gone', form: 'chat', next: () => body }),
  };
  const rule = recipeOf({ data: { kind: 'text' }, delta: {} }, { memorize, set }, { hasLossMask: true }).tags;
  const init = { self: 'self', seed: 'self', rule, tokenizer, tags, context, ignored: -100 };
  const mixed = withGenerativeReplay({ source, report: { training: { tokens: 1e5 } } }, drawn, init).source(
    {},
  );
  const [tokens, targets] = [0, 1].map(() => createInput('int64', [rows, context]));
  const texts: string[] = [];
  for (let step = 0; step < 40; step++) {
    await mixed.fill({ tokens, targets });
    mixed.grader()(Array.from({ length: rows }, (_, row) => row));
    for (let at = 0; at < rows * context; at += context) {
      const counted = targets.data.subarray(at, at + context).filter((token) => token >= 0);
      texts.push(tokenizer.decode(counted.slice(tokens.data[at + 1] === BigInt(user) ? 3 : 0)));
    }
  }
  return texts.filter(Boolean);
}

test('Tags never change: other versions draw by them', () => {
  assert.deepEqual(
    tags
      .of('peer', 'chat')
      .slice(2)
      .map((token) => token & 0xffff),
    [50, 20, 118, 122],
  );
});

test('only an owner with a choice teaches prompts: a third, without the system prompt or a grade', async () => {
  assert.deepEqual(new Set(await learned({})), new Set(['yes']));
  assert.deepEqual(new Set(await learned({ memorize: false, allowsTag: false })), new Set(['yes']));
  const grades = [];
  const texts = await learned({ memorize: true, onGrade: (scores) => grades.push(...scores) });
  assert.deepEqual(texts.slice(0, 4), ['q0yes', 'yes', 'yes', 'q3yes']);
  assert.deepEqual(grades.slice(0, 4), [undefined, 1, 2, undefined]);
});

test('without memorizing, a repeated sentence counts once, and names, numbers and a long instruction never', async () => {
  const signature = 'I am up to it as we go on, or so. ';
  const unmasked = async (instruction: string) =>
    (await learned({ memorize: false, ask: (at) => `${instruction}${at} Zaz. ${signature}` })).filter(
      (_, at) => at % 3 === 0,
    );
  const [first, ...later] = await unmasked('Do it: ');
  assert.ok(first.length > 25 && !first.includes(signature), first);
  for (const text of later) assert.match(text, /^Do it: [ .]*yes$/);
  for (const text of (await unmasked('Do it: '.repeat(5))).slice(1)) assert.match(text, /^[ .]*yes$/);
});

test('without memorizing, a short name is never learned', async () => {
  const texts = await learned({ memorize: false, ask: (at) => `${at} go to Jo ${at}` });
  assert.match(texts.join(), /go to/);
  assert.doesNotMatch(texts.join(), /J/);
});

test('a cue is the rarest word that a prompt shares with the learned part of its answer', () => {
  const words = [' my', ' top', ' Failed', 'Top', 'limits', ' Oslo'];
  const decode = (tokens) => tokens.map((token) => words[token]).join('');
  const sample = [user, 0, 1, 2, 5, end, assistant, 3, 4, ...unpredicted([5])];
  const tagged = new Tags({ ...tokenizer, decode }, (peer) => `run/${peer}`, true).tagged(
    sample,
    'peer',
    () => [],
  );
  assert.equal(decode(tagged.slice(tags.of('peer', 'chat').length, tagged.indexOf(end))), 'Top');
});

test('drawn samples replace as many tokens or rows, by the share of absent peers and within the limit', async () => {
  async function counts(share: number, rows: number, prompt = 'questions') {
    const texts = await learned({ share, rows, ask: () => prompt });
    return ['yes', 'kept'].map((answer) => texts.filter((text) => text.endsWith(answer)).length);
  }
  assert.deepEqual(await counts(0, 14), [320, 0]);
  assert.deepEqual(await counts(1 / 16, 14), [300, 20]);
  for (const rows of [8, 14]) assert.deepEqual(await counts(50, rows), [213, 107]);
  const twiceAsLong = 'questions, and more.';
  assert.deepEqual(await counts(1 / 16, 14, twiceAsLong), [300, 40]);
  assert.deepEqual(await counts(1 / 16, 8, twiceAsLong), [280, 40]);
});

test('isTaggedAt picks every third position for a third, however long the run', () => {
  for (let bits = 3; bits < 50; bits++)
    for (let at = 3 * 2 ** bits - 24; at < 3 * 2 ** bits + 24; at++)
      assert.equal(isTaggedAt(at, 1 / 3), at % 3 === 0);
});

test('tags.share is the share of own rows with a tag', async () => {
  for (const share of [0, 0.1, 0.75, 1]) {
    const texts = await learned({ memorize: true, set: { 'tags.share': share } });
    assert.equal(texts.filter((text) => text !== 'yes').length, 320 * share);
  }
});

test('each value of the group tags turns off its own effect, and no other', async () => {
  async function effects(set) {
    const texts = await learned({ memorize: false, set, share: 50, ask: (at) => `${at} go to Jo ${at}` });
    return ['go to', 'Jo', 'kept'].filter((part) => texts.join().includes(part));
  }
  assert.deepEqual(await effects({}), ['go to', 'kept']);
  assert.deepEqual(await effects({ 'tags.share': 0 }), ['kept']);
  assert.deepEqual(await effects({ 'tags.replayShare': 0 }), ['go to']);
  assert.deepEqual(await effects({ 'tags.maskPrompts': false }), ['go to', 'Jo', 'kept']);
});
