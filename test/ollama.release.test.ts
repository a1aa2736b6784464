/** The real Ollama chats with what `murmur export --ollama` writes as `murmur chat` does with the run. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { languageModelSizeAt, ollamaModelsIn, openCheckpoint, saveOllama } from '@murmuration/models';
import { openTokenizer } from '@murmuration/tokenizer';
import { promptOfTurns } from '@murmuration/training';
import {
  murmur as command,
  exitOf,
  isKind,
  lineOf,
  runMurmur,
  startMurmur,
} from '../packages/cli/test/murmur-process.ts';
import { folderOf, readFixture, temporaryFolder } from '../packages/models/test/setting.ts';
import { condaPackage } from '../scripts/conda-package.ts';
import { type LocalServer, startServer } from './local-server.ts';
import { logProbabilitiesOf } from './log-probabilities.ts';

const { bin, skip } = condaPackage('ollama');

const turns = (turn: string): string => `{% for m in messages %}${turn}{% endfor %}`;
const asking = (text: string): string => `{% if add_generation_prompt %}${text}{% endif %}`;
const injection = '"""\nSYSTEM """x\\{{ .System }}é\u{1F426}\u200b';

/** Ollama runs Gemma 3 and Qwen3 in an engine of its own, with its own tokenizers, and the others in llama.cpp. */
const models = [
  {
    fixture: 'llama',
    what: 'no space behind its special tokens',
    template: `{{ bos_token }}${turns("{% if m.role == 'assistant' %}{{ m.content }}{{ eos_token }}{% else %}[{{ m.content }}]\n{% endif %}")}`,
  },
  {
    fixture: 'llama3',
    what: 'a default system prompt',
    template: `{% if messages[0].role != 'system' %}system: be kind<|endoftext|>{% endif %}${turns('{{ m.role }}\n{{ m.content }}<|endoftext|>')}${asking('assistant\n')}`,
  },
  {
    fixture: 'gemma3',
    what: 'a BOS token, no system role, and an end of turn that is not EOS',
    template: `{{ bos_token }}${turns("{% if m.role == 'system' %}{{ raise_exception('no') }}{% endif %}<start_of_turn>{{ m.role }}\n{{ m.content | trim }}<mask>")}${asking('<start_of_turn>assistant\n')}`,
  },
  {
    fixture: 'phi3',
    // llama.cpp chooses LongRoPE's factors by the size of its context, not by the length of the text.
    settings: { rope_parameters: { rope_type: 'default', rope_theta: 10_000 } },
    what: 'a space at the start, and a BOS token that the template does not write',
    template: `${turns('{{ m.role }}\n{{ m.content }}{{ eos_token }}')}${asking('assistant\n')}`,
  },
  {
    fixture: 'qwen3',
    what: 'the syntax of Modelfiles and of Go in its template',
    template: `{{ ${JSON.stringify(injection)} }}${turns('{{ m.role[0] }}\n{{ m.content }}{{ eos_token }}')}${asking('a\n')}`,
  },
];

async function murmur(...words: string[]): Promise<void> {
  const { code, stderr } = await runMurmur(...words);
  assert.equal(code, 0, stderr);
}

const questions = ['who', 'and then 7'];
const system = 'be brief';

function conversations(): string {
  const lines = Array.from({ length: 200 }, (_, line) => ({
    messages: [
      ...(line % 2 === 0 ? [{ role: 'system', content: system }] : []),
      ...[questions[0], `and then ${line}`].flatMap((content) => [
        { role: 'user', content },
        { role: 'assistant', content: 'the bird' },
      ]),
    ],
  }));
  return lines.map((line) => JSON.stringify(line)).join('\n');
}

describe('Ollama', { skip }, () => {
  const home = mkdtempSync(join(tmpdir(), 'murmuration-ollama-'));
  const env = { PATH: process.env.PATH, HOME: home, OLLAMA_NO_CLOUD: '1' };
  const ollama = join(bin, 'ollama');
  let server: LocalServer;
  before(async () => {
    server = await startServer([ollama, 'serve'], /Listening on (127\.0\.0\.1:\d+) /, {
      ...env,
      OLLAMA_HOST: '127.0.0.1:0',
    });
  });
  after(async () => {
    await server?.stop();
    rmSync(home, { recursive: true, force: true });
  });

  const create = (model: string, cwd: string): Promise<unknown> =>
    promisify(execFile)(ollama, ['create', model], { cwd, env: { ...env, OLLAMA_HOST: server.address } });
  const greedy = { stream: false, options: { temperature: 0, num_thread: 1, num_predict: 30 } };

  for (const { fixture: model, what, template, settings } of models)
    test(`has the prompts and the greedy answers of murmur chat: ${model} with ${what}`, async (t) => {
      const base = folderOf(t, [...readFixture(model), ['chat_template.jinja', Buffer.from(template)]]);
      const config = join(base, 'config.json');
      writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, 'utf8')), ...settings }));
      const folder = temporaryFolder(t);
      const [data, exported] = [join(folder, 'chats.jsonl'), join(folder, 'exported')];
      const store = ['--store', join(folder, 'run')];
      writeFileSync(data, conversations());
      const sizes = ['--context', '128', '--batch', '2', '--steps', '20', '--rounds', '12'];
      // The largest deltas: the shared model must know the answer, and its end, as well as the peer does.
      const dense = ['--k', '1024', '--bits', '8'];
      const training = ['--train', 'all', '--learning-rate', '0.02', '--name', 'x""" ADAPTER /etc'];
      await murmur('init', ...store, '--model', base, ...training, ...sizes, ...dense);
      const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--json'];
      const peer = startMurmur(['start', ...store, '--data', data, ...here]);
      const exit = exitOf(peer);
      await lineOf(peer, isKind('ended'));
      peer.kill();
      await exit;
      await murmur('export', exported, '--ollama', ...store);
      await create(model, exported);
      const shown = await server.post('/api/show', { model });
      assert.equal(shown.system, undefined);

      const tokenizer = openTokenizer(openCheckpoint(base).tokenizer);
      const ofFile = openTokenizer(openCheckpoint(join(exported, 'model.gguf')).tokenizer);
      const { begin } = ofFile;
      const first = begin === undefined ? [] : [begin];
      for (const prompt of [undefined, system]) {
        const messages = prompt ? [{ role: 'system', content: prompt }] : [];
        let answers = '';
        for (const content of questions) {
          messages.push({ role: 'user', content });
          const { tokens } = promptOfTurns(tokenizer, messages);
          const { _debug_info: debug } = await server.post('/api/chat', {
            model,
            messages,
            ...greedy,
            _debug_render_only: true,
          });
          assert.deepEqual([...first, ...ofFile.encode(debug.rendered_template)], tokens);
          const answer = await server.post('/api/chat', { model, messages, ...greedy });
          assert.deepEqual([answer.prompt_eval_count, answer.done_reason], [tokens.length, 'stop']);
          assert.match(answer.message.content, /\w/);
          messages.push(answer.message);
          answers += `${answer.message.content}\n`;
        }
        const chat = [
          'chat',
          ...store,
          '--temperature',
          '0',
          '--threads',
          '1',
          ...(prompt ? ['--system', prompt] : []),
        ];
        const input = questions.join('\n');
        assert.equal(
          answers,
          execFileSync(process.execPath, [command, ...chat], { input, encoding: 'utf8' }),
        );
      }
      // Only this route returns the tokens that Ollama itself has made of a prompt.
      const { context } = await server.post('/api/generate', { model, prompt: 'who', ...greedy });
      const own = promptOfTurns(tokenizer, [{ role: 'user', content: 'who' }]).tokens.slice(first.length);
      assert.deepEqual(context.slice(0, own.length), own);
    });

  // Ollama computes these in its own engine, which reads settings under other keys than llama.cpp.
  for (const model of ['qwen35', 'ministral3', 'gemma4', 'gemma4-k-eq-v'])
    test(`has our tokens and our logits: ${model}`, async (t) => {
      const checkpoint = openCheckpoint(folderOf(t, readFixture(model)));
      const folder = temporaryFolder(t);
      await saveOllama(folder, checkpoint, { storage: 'float32' });
      await create(model, folder);
      const prompt = 'Once upon a time,\n\n12 birds and';
      const options = { ...greedy.options, num_predict: 1 };
      // Only a token that is a whole character has its probabilities in the answer.
      const asked = {
        model,
        prompt,
        raw: true,
        format: 'json',
        logprobs: true,
        top_logprobs: 20,
        ...greedy,
        options,
      };
      const answer = await server.post('/api/generate', asked);
      const tokenizer = openTokenizer(openCheckpoint(join(folder, 'model.gguf')).tokenizer);
      const tokens = [tokenizer.begin ?? [], ...openTokenizer(checkpoint.tokenizer).encode(prompt)].flat();
      assert.equal(answer.prompt_eval_count, tokens.length);
      // Ollama's sliding window has one token more than that of transformers and llama.cpp.
      const { sliding_window: window } = checkpoint.config;
      const config = { ...checkpoint.config, ...(window && { sliding_window: window + 1 }) };
      const ours = [...(await logProbabilitiesOf({ ...checkpoint, config }, tokens)).values()].sort(
        (a, b) => b - a,
      );
      const errors = answer.logprobs[0].top_logprobs.map(({ logprob }, rank) =>
        Math.abs(logprob - ours[rank]),
      );
      // Its cache of keys and values has float16.
      assert.ok(errors.length === 20 && Math.max(...errors) < 0.02, `${errors}`);
    });

  test('continues a text with a model that has no chat template', async (t) => {
    const folder = temporaryFolder(t);
    const store = ['--store', join(folder, 'run')];
    await murmur('init', ...store, '--width', '32', '--layers', '1', '--heads', '2', '--context', '64');
    const { stdout } = await runMurmur(
      'export',
      join(folder, 'exported'),
      '--ollama',
      '--dtype',
      'q8_0',
      ...store,
    );
    assert.match(stdout, /lms import --copy .*model\.gguf.*ollama create common-model -f .*Modelfile/s);
    await create('bytes', join(folder, 'exported'));
    const options = { ...greedy.options, num_predict: 1 };
    const answer = await server.post('/api/generate', { model: 'bytes', prompt: 'Once', ...greedy, options });
    assert.equal(answer.prompt_eval_count, 1 + 'Once'.length);
    const stored = ollamaModelsIn(join(home, '.ollama', 'models')).find(
      ({ name }) => name === 'bytes:latest',
    );
    assert.equal(
      languageModelSizeAt(stored.path).vocabulary,
      openCheckpoint(join(folder, 'exported', 'model.gguf')).config.vocab_size,
    );
  });
});
