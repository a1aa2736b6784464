import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { fc } from '../../../../test/properties.ts';
import { planSamples } from '../../src/sampling/sample-plan.ts';
import type { Sampler } from '../../src/sampling/sampler.ts';
import { createSampler } from '../../src/sampling/sampler.ts';
import { errorCode } from '../error-code.ts';
import { documentOf, textOf } from '../texts.ts';
import { createShard, createTokenStream, streamOfTokens } from './shard.ts';

const stream = createTokenStream([documentOf('a', textOf('sampler', 300))]);

const draw = (sampler: Sampler, size: number): { tokens: bigint[]; targets: bigint[] } => {
  const tokens = new BigInt64Array(size);
  const targets = new BigInt64Array(size);
  sampler.fill(tokens, targets);
  return { tokens: [...tokens], targets: [...targets] };
};

test('createSampler gives the same samples for the same seed, other ones for another', () => {
  const options = { context: 32, batch: 4, seed: 'a' };
  const [one, two, other] = ['a', 'a', 'b'].map((seed) => createSampler(stream, { ...options, seed })) as [
    Sampler,
    Sampler,
    Sampler,
  ];
  assert.deepEqual(draw(one, 128), draw(two, 128));
  assert.notDeepEqual(draw(one, 128), draw(other, 128));
});

test('createSampler cuts text into windows of windowMax, and pads their rows', () => {
  const options = { batch: 3, seed: 'a', ignored: -1 };
  const [short, narrow, usual] = [
    { context: 16 },
    { context: 32, windowMax: 16 },
    { context: 16, windowMax: 64 },
  ].map((each) => createSampler(stream, { ...options, ...each }));
  const expected = [short.windows, short.tokens, short.sequences()];
  for (const each of [narrow, usual])
    assert.deepEqual([each.windows, each.tokens, each.sequences()], expected);
  assert.equal(draw(narrow, 96).targets.filter((target) => target < 0).length, 48);
});

test('createSampler resumes at a position as if it had never stopped', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 700 }),
      fc.integer({ min: 1, max: 7 }),
      fc.integer({ min: 0, max: 40 }),
      fc.string(),
      (context, batch, fills, seed) => {
        const options = { context, batch, seed };
        const sampler = createSampler(stream, options);
        for (let i = 0; i < fills; i++) draw(sampler, batch * context);
        assert.equal(sampler.position, fills * batch);
        const resumed = createSampler(stream, { ...options, position: sampler.position });
        for (let i = 0; i < 3; i++)
          assert.deepEqual(draw(resumed, batch * context), draw(sampler, batch * context));
      },
    ),
    { numRuns: 50 },
  );
});

test('createSampler: targets are the tokens that follow; rows are windows of the stream', () => {
  const text = Uint16Array.from({ length: 1_000 }, (_, i) => i);
  const counting = streamOfTokens(text);
  const sampler = createSampler(counting, { context: 10, batch: 3, seed: 'x' });
  for (let i = 0; i < 100; i++) {
    const { tokens, targets } = draw(sampler, 30);
    tokens.forEach((token, at) => {
      assert.equal(targets[at], token + 1n);
      if (at % 10 !== 0) assert.equal(token, (tokens[at - 1] as bigint) + 1n);
    });
  }
});

test('createSampler shows no token twice in a pass and misses less than two windows', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 3_000 }),
      fc.integer({ min: 1, max: 300 }),
      fc.string(),
      (length, context, seed) => {
        fc.pre(length > context);
        const counting = streamOfTokens(Uint16Array.from({ length }, (_, i) => i));
        const sampler = createSampler(counting, { context, batch: 1, seed });
        for (let pass = 0; pass < 2; pass++) {
          const seen = new Set<bigint>();
          for (let i = 0; i < sampler.windows; i++)
            for (const target of draw(sampler, context).targets) {
              assert.ok(!seen.has(target));
              seen.add(target);
            }
          assert.ok(length - 1 - seen.size < 2 * context, `${length} ${seen.size} ${context}`);
        }
      },
    ),
    { numRuns: 60 },
  );
});

test('createSampler never shows a held-out line of its shard', () => {
  const shard = createShard([documentOf('a', textOf('leak', 3_000))], { seed: 'leak' });
  const lines = (tokens: ArrayLike<number>): string[] =>
    Buffer.from(Uint8Array.from(tokens, (token) => (token < 256 ? token : 10)))
      .toString('utf8')
      .split('\n')
      .filter((line) => line.length > 20);
  const heldOut = lines(shard.heldOut.tokens);
  const sampler = createSampler(shard.training, { context: 4_096, batch: 1, seed: 'leak' });
  for (let i = 0; i < 3 * sampler.windows; i++) {
    const window = draw(sampler, 4_096).tokens.map(Number);
    const text = Buffer.from(Uint8Array.from(window, (token) => (token < 256 ? token : 10))).toString('utf8');
    for (const line of heldOut) assert.ok(!text.includes(`\n${line}\n`));
  }
});

test('createSampler refuses too little text, bad shapes and positions, arrays of another length', () => {
  const options = { context: 8, batch: 1, seed: 'x' };
  const short = createTokenStream([documentOf('a', '123456')]);
  assert.equal(
    errorCode(() => createSampler(streamOfTokens(Uint16Array.of(1)), options)),
    'too-little-text',
  );
  assert.equal(
    errorCode(() => createSampler(short, { ...options, context: 7 })),
    'none',
  );
  assert.equal(
    errorCode(() => createSampler(short, { ...options, context: 0 })),
    'bad-input',
  );
  assert.equal(
    errorCode(() => createSampler(stream, { ...options, batch: 1.5 })),
    'bad-input',
  );
  assert.equal(
    errorCode(() => createSampler(stream, { ...options, position: -1 })),
    'bad-input',
  );
  const sampler = createSampler(stream, options);
  assert.equal(
    errorCode(() => sampler.fill(new BigInt64Array(8), new BigInt64Array(9))),
    'bad-input',
  );
});

test('createSampler puts the ignored class where a token is only read, and passes over windows of nothing else', () => {
  const context = 10;
  const tokens = Uint32Array.from({ length: 1_000 }, (_, i) => (i % 100 < 70 ? i + unlearned : i));
  const options = { context, batch: 1, seed: 'x' };
  const sampler = createSampler(streamOfTokens(tokens), { ...options, ignored: -100 });
  for (let i = 0; i < 200; i++) {
    const { tokens: inputs, targets } = draw(sampler, context);
    const expected = inputs.map((token) => ((Number(token) + 1) % 100 < 70 ? -100n : token + 1n));
    assert.deepEqual(targets, expected);
    assert.ok(targets.some((target) => target >= 0n));
  }
  assert.ok(sampler.position > 300, 'windows were passed over');
  const all = draw(createSampler(streamOfTokens(tokens), options), context);
  assert.deepEqual(
    all.targets,
    all.tokens.map((token) => token + 1n),
    'a graph without such a class learns all',
  );
  const onlyRead = streamOfTokens(tokens.map((token) => (token % unlearned) + unlearned));
  assert.equal(
    errorCode(() => draw(createSampler(onlyRead, { ...options, ignored: -100 }), context)),
    'too-little-text',
  );
});

const read = (...tokens: number[]): number[] => tokens.map((token) => token + unlearned);
const short = [...read(1, 2), 3, 4];
const twoExchanges = [...read(5), 6, ...read(7, 8), 9, 10, 11];
const longQuestion = [...read(12, 13, 14, 15, 16), 17, 18];
const prose = Array.from({ length: 30 }, (_, at) => 100 + at);

/** Text, three conversations, and text. */
const mixed: TokenStream = {
  ...streamOfTokens(
    Uint32Array.from([...prose.slice(0, 12), ...short, ...twoExchanges, ...longQuestion, ...prose.slice(12)]),
  ),
  spans: () => [
    { kind: 'conversation', start: 12, length: 4 },
    { kind: 'conversation', start: 16, length: 7 },
    { kind: 'conversation', start: 23, length: 7 },
  ],
};

test('Sampler sequences gives each conversation alone once per pass, cut only after a whole answer', () => {
  const options = { context: 5, batch: 1, seed: 'x', ignored: -100 };
  const sampler = createSampler(mixed, options);
  const passes = Array.from({ length: 6 }, () =>
    Array.from({ length: sampler.windows }, () => [...(sampler.sequences()[0] as Uint32Array)]),
  );
  for (const pass of passes) {
    const conversations = pass.filter(([first = 0]) => first >= unlearned).sort();
    assert.deepEqual(conversations, [short, twoExchanges.slice(0, 2)]);
    for (const window of pass.filter(([first = 0]) => first < unlearned))
      assert.deepEqual(window, prose.slice((window[0] as number) - 100).slice(0, 6));
  }
  assert.ok(new Set(passes.map((pass) => pass.findIndex(({ length }) => length === 4))).size > 1);
  assert.deepEqual([sampler.windows, sampler.tokens], [5 + 2, 5 * 5 + 3 + 1]);
  const fit = (context: number) => planSamples(mixed, { ...options, context }).conversations;
  assert.deepEqual(fit(5), { count: 3, truncated: 1, skipped: 1, contextNeeded: 6 });
  assert.deepEqual(fit(6), { count: 3, truncated: 0, skipped: 0, contextNeeded: 6 });
});

test('Sampler fill writes the samples of sequences, padded with ignored targets, from any position', () => {
  const options = { context: 5, batch: 2, seed: 'x', ignored: -100 };
  const sampler = createSampler(mixed, options);
  for (let step = 0; step < 10; step++) {
    const resumed = createSampler(mixed, { ...options, position: sampler.position });
    const rows = sampler.sequences().map((sequence) => [...sequence]);
    const padded = (values: number[], pad: number) => [0, 1, 2, 3, 4].map((at) => BigInt(values[at] ?? pad));
    assert.deepEqual(draw(resumed, 10), {
      tokens: rows.flatMap((row) =>
        padded(
          row.slice(0, -1).map((token) => token % unlearned),
          0,
        ),
      ),
      targets: rows.flatMap((row) =>
        padded(
          row.slice(1).map((token) => (token < unlearned ? token : -100)),
          -100,
        ),
      ),
    });
    assert.equal(resumed.position, sampler.position);
  }
});

test('createSampler trains on text shorter than the context: padded, or repeated where no target is ignored', () => {
  const text = streamOfTokens(Uint16Array.of(1, 2, 3));
  const options = { context: 4, batch: 1, seed: 'x' };
  assert.deepEqual(draw(createSampler(text, { ...options, ignored: -1 }), 4).targets, [2n, 3n, -1n, -1n]);
  assert.deepEqual(draw(createSampler(text, options), 4).targets, [2n, 3n, 1n, 2n]);
});
