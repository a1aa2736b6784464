import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import OpenAI from 'openai';
import { until } from '../../../test/until.ts';
import { parseListening } from '../src/commands/listening.ts';
import { type ConversingRun, foundConversingRun } from './conversing-run.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-serve-'));
let run: ConversingRun;
before(async () => {
  run = await foundConversingRun(directory);
});
after(() => rmSync(directory, { recursive: true, force: true }));

const messages: OpenAI.ChatCompletionMessageParam[] = [{ role: 'user', content: 'what comes after 7?' }];
const roundIn = (name: string): number => Number(/^common-model@round-(\d+)$/.exec(name)?.[1]);

test('the official client talks to a model while its peer trains', { timeout: 300_000 }, async (t) => {
  const where = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1'];
  const peer = startMurmur(['start', '--json', '--store', run.store, '--data', run.data, ...where]);
  const peerEnded = exitOf(peer);
  const certified = (round: number) =>
    lineOf(peer, (line) => line.kind === 'certified' && Number(line.round) >= round);
  await certified(2);
  const server = startMurmur(['serve', '--json', '--store', run.store, '--listen', '0', '--threads', '1']);
  t.after(() => {
    for (const process of [peer, server]) process.kill('SIGKILL');
  });
  const ended = exitOf(server);
  const { url, model } = (await lineOf(server, isKind('listening'))) as { url: string; model: string };
  const client = new OpenAI({ baseURL: url, apiKey: 'none', maxRetries: 0 });

  assert.deepEqual(
    (await client.models.list()).data.map(({ id }) => id),
    ['common-model'],
  );
  const ask = { model, messages, max_tokens: 8 };
  const first = await client.chat.completions.create({ ...ask, temperature: 0, seed: 1 });
  assert.ok(roundIn(first.model) >= 1, first.model);
  assert.match(first.system_fingerprint ?? '', /^fp_[0-9a-f]{16}$/);
  assert.ok((first.usage?.completion_tokens ?? 0) >= 1);

  let streamed = '';
  let ending: string | null | undefined;
  // One sampled answer in 400 is empty.
  for await (const { choices } of await client.chat.completions.create({ ...ask, n: 4, stream: true })) {
    streamed += choices[0]?.delta.content ?? '';
    ending = choices[0]?.finish_reason ?? ending;
  }
  assert.ok(streamed.length > 0);
  assert.match(ending ?? '', /^(stop|length)$/);

  const two = await client.completions.create({ model, prompt: ['what ', 'comes '], max_tokens: 4 });
  assert.equal(two.choices.length, 2);
  const long = 'comes after '.repeat(100);
  await assert.rejects(client.completions.create({ model, prompt: long }), {
    status: 400,
    code: 'context_length_exceeded',
  });

  const many = await client.completions.create({
    model,
    prompt: 'what ',
    n: 128,
    max_tokens: 50,
    stream: true,
  });
  for await (const _ of many) break;

  await certified(roundIn(first.model) + 2);
  let later = first;
  await until('a later round is served', async () => {
    later = await client.chat.completions.create(ask);
    return roundIn(later.model) > roundIn(first.model);
  });
  assert.notEqual(later.system_fingerprint, first.system_fingerprint);

  peer.kill('SIGINT');
  server.kill('SIGINT');
  const { code, stderr } = await ended;
  assert.equal(code, 0, stderr);
  await peerEnded;
});

describe('murmur serve', () => {
  test('understands addresses', () => {
    for (const [text, host, port] of [
      ['8080', '127.0.0.1', 8080],
      ['0.0.0.0:80', '0.0.0.0', 80],
      ['[::1]:0', '::1', 0],
      ['localhost:9', 'localhost', 9],
    ] as const)
      assert.deepEqual(parseListening(text), { host, port });
    for (const text of ['', '127.0.0.1', '::1:80', 'a:b', '70000', 'http://a:80'])
      assert.throws(() => parseListening(text), /such as 0\.0\.0\.0:8080/, text);
  });

  test('says what is wrong with its options', async () => {
    for (const [option, value, message] of [
      ['--listen', 'nowhere', /Expected a port up to 65535/],
      ['--origin', 'example.org', /such as https:\/\/example\.org/],
      ['--key', 'two words', /Expected printable ASCII characters without spaces/],
    ] as const) {
      const { code, stderr } = await runMurmur('serve', '--store', run.store, option, value);
      assert.equal(code, 2, stderr);
      assert.match(stderr, message);
    }
    const { code, stderr } = await runMurmur('serve', '--store', join(directory, 'nowhere'));
    assert.equal(code, 1);
    assert.match(stderr, /^murmur: .*nowhere/);
  });
});
