import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { graphOf } from '@murmuration/models';
import { byteTokenizer } from '@murmuration/tokenizer';
import {
  createRememberingModel,
  createRereadingModel,
  createWriter,
  loadRuntime,
  promptOfText,
  type ScoredToken,
  type Writer,
} from '@murmuration/training';
import { tinyModel } from '../../../../../test/tiny-model.ts';
import { createExportedModel } from '../../../src/index.ts';

const context = 24;
const checkpoint = tinyModel(context);
const whole = await createExportedModel(
  { model: graphOf(checkpoint), context, tokenizer: byteTokenizer },
  'tiny',
);
const writers = {
  'with a KV cache': createWriter(
    await createRememberingModel(checkpoint, { threads: 1, bits: 32 }),
    byteTokenizer,
  ),
  'without one': createWriter(createRereadingModel(whole), byteTokenizer),
};
after(() => Promise.all(Object.values(writers).map((writer) => writer.close())));

async function score(writer: Writer, texts: readonly string[], tokensMax: number): Promise<ScoredToken[][]> {
  const scored = texts.map((): ScoredToken[] => []);
  await writer.write(
    texts.map((text) => promptOfText(byteTokenizer, text)),
    {
      temperature: 0,
      seed: '',
      tokensMax,
      logprobs: { top: 3, ofPrompt: true, onToken: (token, prompt) => scored[prompt]?.push(token) },
    },
  );
  return scored;
}

/** The log-softmax after some tokens, by the graph that trains. */
async function logprobsAfter(tokens: readonly number[]): Promise<number[]> {
  const logits = [
    ...(await whole.logits(BigInt64Array.from(tokens, BigInt))).slice(-byteTokenizer.vocabulary),
  ];
  const sum = logits.reduce((total, logit) => total + Math.exp(logit), 0);
  return logits.map((logit) => Math.log(Math.exp(logit) / sum));
}

const assertNear = (actual: number | undefined, expected: number | undefined): void =>
  assert.ok(Math.abs(Number(actual) - Number(expected)) < 1e-4, `${actual} is not ${expected}`);

for (const [kind, writer] of Object.entries(writers)) {
  test(`prompts of several lengths get the log-softmax of the whole text's logits, ${kind}`, async () => {
    const texts = ['né à', '', 'x'.repeat(context - 1)];
    for (const [index, scored] of (await score(writer, texts, 0)).entries()) {
      const { tokens } = promptOfText(byteTokenizer, texts[index] as string);
      assert.equal(scored.length, tokens.length);
      assert.equal(scored.map(({ text }) => text).join(''), texts[index]);
      assert.deepEqual(scored[0], { text: '', logprob: undefined, top: [] });
      for (let at = 1; at < tokens.length; at++) {
        const expected = await logprobsAfter(tokens.slice(0, at));
        assertNear(scored[at]?.logprob, expected[tokens[at] as number]);
        expected.sort((a, b) => b - a);
        for (const rank of [0, 1, 2]) assertNear(scored[at]?.top[rank]?.logprob, expected[rank]);
      }
    }
  });

  test(`a drawn token follows those of its prompt, ${kind}`, async () => {
    const [scored = []] = await score(writer, ['Il'], 1);
    const expected = await logprobsAfter(promptOfText(byteTokenizer, 'Il').tokens);
    assert.equal(scored.length, 4);
    assertNear(scored[3]?.logprob, Math.max(...expected));
    await assert.rejects(score(writer, ['x'.repeat(context)], 0), { code: 'too-long' });
  });
}

test('a long prompt is scored in a few passes, as without a KV cache', async (t) => {
  const long = tinyModel(160);
  const exported = await createExportedModel(
    { model: graphOf(long), context: 160, tokenizer: byteTokenizer },
    'long',
  );
  const texts = ['Il était une fois '.repeat(8)];
  const [expected = []] = await score(createWriter(createRereadingModel(exported), byteTokenizer), texts, 0);
  const model = await createRememberingModel(long, { threads: 1, bits: 32 });
  t.after(() => Promise.all([model.close(), exported.release()]));
  const runs = t.mock.method((await loadRuntime()).InferenceSession.prototype, 'run');
  const [scored = []] = await score(createWriter(model, byteTokenizer), texts, 0);
  assert.equal(runs.mock.callCount(), 2);
  for (let at = 1; at < expected.length; at++) assertNear(scored[at]?.logprob, expected[at]?.logprob);
});

test('logits stay right when the KV cache grows', async (t) => {
  const model = await createRememberingModel(tinyModel(160), { threads: 1, bits: 32 });
  t.after(() => model.close());
  const tokens = Array.from({ length: 140 }, (_, at) => at);
  const reading = model.begin();
  for (const token of tokens) await reading.read([[token]]);
  const [[given], [expected]] = [await reading.read([[7]]), await model.begin().read([[...tokens, 7]])];
  for (const [token, logit] of expected.entries()) assertNear(given[token], logit);
});
