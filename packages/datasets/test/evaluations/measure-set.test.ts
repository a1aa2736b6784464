import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import type { EvaluationSet } from '../../src/evaluations/evaluation-set.ts';
import { joined, measureSet, type SetResult } from '../../src/evaluations/measure-set.ts';
import type { MeasuredModel } from '../../src/evaluations/measured-model.ts';
import { shippedNames, shippedSet } from '../../src/evaluations/shipped/shipped-sets.ts';

const { vocabulary, begin } = byteTokenizer;

/** Finds the letter that follows in its text four times as likely as all others. */
function modelOf(text: string, context = 16): MeasuredModel & { readonly lengths: number[] } {
  const next = new Map(
    [...byteTokenizer.encode(text)].map((byte, at, all) => [at === 0 ? begin : all[at - 1], byte]),
  );
  const lengths: number[] = [];
  return {
    context,
    tokenizer: byteTokenizer,
    lengths,
    async logits(tokens) {
      lengths.push(tokens.length);
      const logits = new Float32Array(tokens.length * vocabulary);
      for (const [at, token] of tokens.entries()) {
        const likely = next.get(Number(token));
        if (likely !== undefined) logits[at * vocabulary + likely] = Math.log(4);
      }
      return logits;
    },
  };
}

async function measure(model: MeasuredModel, set: EvaluationSet): Promise<SetResult> {
  const passes = measureSet(model, set);
  for (;;) {
    const pass = await passes.next();
    if (pass.done) return pass.value;
  }
}

test('measureSet gives bits per byte of texts in millionths, whatever the model looks back', async () => {
  const items = [{ text: 'abcdefgh' }, { text: 'abcd' }];
  const expected = Math.round(1e6 * Math.log2((vocabulary + 3) / 4));
  for (const context of [1, 3, 16]) {
    const model = modelOf('abcdefgh', context);
    assert.deepEqual(await measure(model, { kind: 'text', items }), { value: expected, items: 2 });
    assert.ok(Math.max(...model.lengths) <= context);
  }
});

test('measureSet takes the choice that is likeliest by its length', async () => {
  const items = [
    { query: 'ab', choices: ['xy', 'cdef'], gold: 1 },
    { query: 'ab', choices: ['cd', 'cdefgh'], gold: 1 },
    // Of equals the first one counts.
    { query: 'ab', choices: ['zz', 'yy'], gold: 0 },
    { query: 'ab', choices: ['zz', 'yy'], gold: 1 },
  ];
  for (const context of [3, 16]) {
    const { value } = await measure(modelOf('ab cdefgh', context), { kind: 'choices', items });
    assert.equal(value, 750_000);
  }
});

test('measureSet continues prompts and looks for patterns in what was written', async () => {
  const ask = (must: string[], mustNot: string[]): EvaluationSet => ({
    kind: 'prompts',
    items: [{ prompt: 'ab', must, mustNot, bytes: 3 }],
  });
  const model = modelOf('abcdefgh');
  for (const [set, value] of [
    [ask(['cde'], []), 1_000_000],
    [ask(['/^cde$/'], ['ab']), 1_000_000],
    [ask(['cde'], ['/d/']), 0],
    [ask(['f'], []), 0],
  ] as const)
    assert.deepEqual(await measure(model, set), { value, items: 1 });
});

test('measureSet gives whole numbers for a model that gives none', async () => {
  const broken = {
    ...modelOf(''),
    logits: async (tokens: BigInt64Array) => new Float32Array(tokens.length * 260).fill(Number.NaN),
  };
  const values: Record<string, number> = {};
  for (const name of ['fluency-fr', 'manners-fr'])
    values[name] = (await measure(broken, shippedSet(name) as EvaluationSet)).value;
  assert.deepEqual(values, { 'fluency-fr': 0, 'manners-fr': 0 });
  assert.equal((await measure(broken, { kind: 'text', items: [{ text: 'a' }] })).value, 1e9);
});

test('joined puts a space between words, but for scripts that have none', () => {
  assert.equal(joined('It is', 'late'), 'It is late');
  assert.equal(joined('It is ', 'late'), 'It is late');
  assert.equal(joined('今天', '很热'), '今天很热');
});

test('shippedSet has questions whose choices are equally long, in each language alike', () => {
  for (const name of shippedNames.filter((each) => each.startsWith('fluency-'))) {
    const set = shippedSet(name);
    assert.ok(set?.kind === 'choices' && set.items.length === 40, name);
    for (const { choices } of set.items) {
      assert.equal(new Set(choices).size, 2);
      assert.equal(new Set(choices.map((choice) => Buffer.byteLength(choice))).size, 1);
    }
  }
  assert.equal(shippedSet('fluency-xx'), undefined);
});
