/** lm-evaluation-harness scores `murmur serve` as it scores the export of the same run with `transformers`. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { installLmEval } from '../scripts/lm-eval.ts';
import { torchPython } from './torch-python.ts';

const tokenizer = fileURLToPath(new URL('../packages/run/test/use/fixtures/small-gpt2', import.meta.url));
const context = 32;

const facts = Object.entries({
  cat: 'milk',
  dog: 'meat',
  cow: 'grass',
  bee: 'nectar',
  hen: 'corn',
  élan: 'bark',
});
const foods = facts.map(([, food]) => food);
const sentences = facts.map(([animal, food]) => `The ${animal} likes ${food}.`);

/** Every second question expects a wrong food, and the last text fills several windows. */
const tasks = {
  choice: {
    documents: facts.map(([animal], at) => ({ text: `The ${animal} likes`, foods, answer: at - (at % 2) })),
    settings: {
      output_type: 'multiple_choice',
      doc_to_text: 'text',
      doc_to_choice: 'foods',
      doc_to_target: 'answer',
    },
  },
  perplexity: {
    documents: [...sentences, sentences.concat(sentences).join(' ')].map((text) => ({ text })),
    settings: { output_type: 'loglikelihood_rolling', doc_to_text: '', doc_to_target: 'text' },
  },
};

/** JSON is YAML. */
function writeTasks(directory: string): void {
  for (const [task, { documents, settings }] of Object.entries(tasks)) {
    const file = join(directory, `${task}.jsonl`);
    writeFileSync(file, documents.map((document) => JSON.stringify(document)).join('\n'));
    const source = {
      dataset_path: 'json',
      dataset_kwargs: { data_files: { test: file } },
      test_split: 'test',
    };
    writeFileSync(join(directory, `${task}.yaml`), JSON.stringify({ task, ...source, ...settings }));
  }
}

async function murmur(...words: string[]): Promise<void> {
  const { code, stderr } = await runMurmur(...words);
  assert.equal(code, 0, stderr);
}

async function train(store: string, data: string): Promise<void> {
  const lines = Array.from({ length: 600 }, (_, at) => ({ text: `${sentences[at % facts.length]} ${at}` }));
  writeFileSync(data, lines.map((line) => JSON.stringify(line)).join('\n'));
  const size = ['--width', '32', '--layers', '1', '--heads', '2', '--context', `${context}`, '--batch', '8'];
  const schedule = ['--steps', '20', '--rounds', '15', '--learning-rate', '0.01'];
  await murmur('init', '--store', store, '--tokenizer', tokenizer, ...size, ...schedule);
  const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1'];
  await murmur('start', '--until-end', '--store', store, '--data', data, ...here);
}

interface Scores {
  readonly metrics: Readonly<Record<string, number>>;
  /** The log-likelihood of each choice and text, and whether a choice is the greedy one. */
  readonly responses: readonly string[];
}

async function evaluate(python: string, directory: string, model: string, settings: string): Promise<Scores> {
  const output = join(directory, `scores-${model}`);
  const files = Object.keys(tasks).map((task) => join(directory, `${task}.yaml`));
  const words = ['--model', model, '--model_args', settings, '--tasks', files.join(), '--device', 'cpu'];
  await promisify(execFile)(
    python,
    ['-m', 'lm_eval', ...words, '--batch_size', '10', '--log_samples', '--output_path', output],
    { env: { ...process.env, HF_HOME: join(directory, 'hf'), HF_HUB_OFFLINE: '1', OMP_NUM_THREADS: '1' } },
  );
  const read = (pattern: string): string =>
    readFileSync(globSync(join(output, '*', pattern))[0] ?? pattern, 'utf8');
  const { results } = JSON.parse(read('results_*'));
  return {
    metrics: { ...results.choice, ...results.perplexity },
    responses: Object.keys(tasks)
      .flatMap((task) => read(`samples_${task}_*`).trim().split('\n'))
      .flatMap((line) => JSON.parse(line).filtered_resps.flat()),
  };
}

test('local-completions gives the scores of hf', {
  skip: torchPython.skip,
  timeout: 1_800_000,
}, async (t) => {
  let python: string;
  try {
    python = installLmEval();
  } catch (error) {
    return t.skip(`cannot install lm-evaluation-harness: ${(error as Error).message}`);
  }
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-lm-eval-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const [store, exported] = [join(directory, 'run'), join(directory, 'export')];
  writeTasks(directory);
  await train(store, join(directory, 'data.jsonl'));
  await murmur('export', exported, '--store', store);

  const server = startMurmur([
    'serve',
    '--json',
    '--exact',
    '--store',
    store,
    '--listen',
    '0',
    '--threads',
    '1',
  ]);
  const ended = exitOf(server);
  t.after(() => server.kill() && ended);
  const { url, model } = await lineOf(server, isKind('listening'));
  const api = `model=${model},base_url=${url}/completions,tokenizer=${exported},max_length=${context}`;
  const served = await evaluate(python, directory, 'local-completions', api);
  // The harness makes the windows of an API two tokens shorter than `max_length`.
  const local = await evaluate(python, directory, 'hf', `pretrained=${exported},max_length=${context - 2}`);

  const assertNear = (actual: unknown, expected: unknown): void =>
    assert.ok(
      Math.abs(Number(actual) - Number(expected)) < 1e-4 * Math.max(1, Math.abs(Number(expected))),
      `${actual} is not ${expected}`,
    );
  for (const name of ['acc', 'acc_norm', 'word_perplexity', 'byte_perplexity', 'bits_per_byte']) {
    const [ours, theirs] = [served, local].map(({ metrics }) => metrics[`${name},none`]);
    t.diagnostic(`${name}: ${ours} served, ${theirs} with hf`);
    assertNear(ours, theirs);
  }
  assert.equal(served.responses.length, 2 * facts.length ** 2 + tasks.perplexity.documents.length);
  assert.ok(local.responses.includes('True'), 'the model has learned a greedy choice');
  for (const [at, expected] of local.responses.entries())
    if (/True|False/.test(expected)) assert.equal(served.responses[at], expected);
    else assertNear(served.responses[at], expected);
});
