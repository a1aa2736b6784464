import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepingGraphOf } from '@murmuration/models';
import { byteTokenizer } from '@murmuration/tokenizer';
import { loadRuntime } from '@murmuration/training';
import { readFixture, wideLlama } from '../../../../test/tiny-checkpoints.ts';
import { tinyModel, withAdapter } from '../../../../test/tiny-model.ts';
import { createRememberingModel, createWriter } from '../../src/index.ts';
import { createInPlaceSession } from '../../src/runtime/session.ts';
import { Batch } from '../../src/writer/batch.ts';
import { createKeptDecoder } from '../../src/writer/kept-decoder.ts';
import { slotBytes } from '../../src/writer/kept-memory.ts';

const { prototype: sessions } = (await loadRuntime()).InferenceSession;

async function open(t, checkpoint, bits = 32) {
  const model = await createRememberingModel(checkpoint, { threads: 1, bits });
  const writer = createWriter(model, byteTokenizer);
  t.after(() => writer.close());
  async function ask(tokens, options = {}) {
    const logprobs = [];
    const [written] = await writer.write([{ tokens, ends: [] }], {
      temperature: 1,
      seed: `${tokens}`,
      tokensMax: 2 + (tokens.length % 7),
      slides: true,
      logprobs: { top: 0, ofPrompt: false, onToken: ({ logprob }) => logprobs.push(logprob) },
      ...options,
    });
    return { ...written, logprobs };
  }
  return { model, ask };
}

const promptOf = (length) => Array.from({ length }, (_, at) => (at < length - 3 ? at : length) % 13);
const assertNear = (given, expected) =>
  assert.ok(expected.every((value, at) => Math.abs(value - given[at]) < 1e-4));

for (const name of ['gpt2', 'gemma3', 'gemma4', 'ministral3', 'lfm2', 'qwen3_5', 'phi3', 'llama-dynamic'])
  test(`concurrent calls get the answers that they get alone: ${name}`, async (t) => {
    const { ask } = await open(t, readFixture(name).checkpoint);
    const prompts = [7, 1, 5, 12, 12, 2, 30, 4].map(promptOf);
    for (const [at, given] of (await Promise.all(prompts.map((each) => ask(each)))).entries()) {
      const alone = await ask(prompts[at]);
      assert.equal(given.text, alone.text);
      assertNear(given.logprobs, alone.logprobs);
    }
  });

for (const bits of [8, 32])
  test(`a batch rounds as a single text does, with adapters and long prompts: ${bits} bits`, async (t) => {
    const { checkpoint } = wideLlama();
    const long = { ...checkpoint, config: { ...checkpoint.config, max_position_embeddings: 512 } };
    const { ask } = await open(t, withAdapter(long, 1), bits);
    const prompts = [6, 20, 20, 1, 129, 130, 300, 131, 275, 9].map(promptOf);
    assert.deepEqual(
      await Promise.all(prompts.map((each) => ask(each))),
      await Array.fromAsync(prompts, (each) => ask(each)),
    );
  });

test('concurrent calls share their passes and their prefix, 32 at a time', async (t) => {
  const { ask } = await open(t, tinyModel(48));
  const shapes = [];
  const { run } = sessions;
  t.mock.method(sessions, 'run', function (feeds, fetches) {
    shapes.push(feeds.tokens.dims);
    return run.call(this, feeds, fetches);
  });
  await Promise.all(Array.from({ length: 33 }, (_, at) => ask([...promptOf(20), at, at], { tokensMax: 10 })));
  assert.equal(Math.max(...shapes.map(([texts]) => texts)), 32);
  assert.ok(shapes.length < 60, `${shapes.length} passes`);
  assert.ok(shapes.filter(([, length]) => length > 2).length <= 2);
});

test('a call that fails or is aborted, running or queued, leaves the others alone', async (t) => {
  const { ask } = await open(t, tinyModel(48));
  const { text } = await ask(promptOf(6));
  const leave = new AbortController();
  const { signal } = leave;
  await Promise.all([
    assert.rejects(ask([9_999]), { code: 'bad-graph' }),
    assert.rejects(ask(promptOf(6), { onText: () => assert.fail('callback') }), /callback/),
    assert.rejects(
      ask(promptOf(6), { signal, tokensMax: 40, onText: () => leave.abort(new Error('left')) }),
      /left/,
    ),
    ...Array.from({ length: 40 }, async () => assert.equal((await ask(promptOf(6))).text, text)),
    assert.rejects(ask(promptOf(5), { signal, onText: assert.fail }), /left/),
  ]);
});

for (const name of ['llama', 'lfm2'])
  test(`a call keeps its adapters, and diverged ones spoil no later call: ${name}`, async (t) => {
    const { checkpoint } = readFixture(name);
    const { model, ask } = await open(t, withAdapter(checkpoint, 0), 8);
    function askWith(size) {
      model.adapt(withAdapter(checkpoint, size));
      return ask(promptOf(size === 2 ? 3 : 6), { tokensMax: model.context + 1 }).catch(({ code }) => code);
    }
    const sizes = [0, 1, Number.NaN, 2];
    const alone = await Array.fromAsync(sizes, askWith);
    assert.notDeepEqual(alone[0], alone[1]);
    assert.deepEqual([alone[2], alone[3].ending], ['not-finite', 'length']);
    assert.deepEqual(await Promise.all(sizes.map(askWith)), alone);
  });

test('texts that outgrow the KV cache pause, and continue with the same logits', async (t) => {
  const graph = keepingGraphOf(tinyModel(256));
  const session = await createInPlaceSession(graph, 1);
  t.after(() => session.release());
  const decoder = createKeptDecoder(graph, session, 256);
  const { mock } = t.mock.method(decoder, 'run');
  const batch = new Batch(decoder, { texts: 32, bytes: slotBytes(decoder.parts, 512), tokens: Infinity });
  const adapters = {};
  async function logitsAfter(length) {
    const text = batch.add(adapters);
    let logits = await text.read(promptOf(length));
    for (let token = 0; token < 75; token++) logits = await text.read([token]);
    text.end();
    return logits;
  }
  const lengths = [50, 60, 40, 55, 10];
  for (const [at, given] of (await Promise.all(lengths.map(logitsAfter))).entries())
    assertNear(given, await logitsAfter(lengths[at]));
  const passes = mock.calls.map(({ arguments: [pass] }) => pass);
  assert.ok(passes.some(({ texts }) => texts.length === 4));
  assert.ok(passes.every(({ memory }) => memory.slots * memory.room <= 512));
});
