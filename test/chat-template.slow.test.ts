/** What a new run changes in a model's chat template: the token that ends a turn, and the thinking switch. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { saveFolder, saveOllama } from '@murmuration/models';
import { describeTexts, modelFromFile } from '@murmuration/run';
import { openTokenizer, readTokenizerFiles, type TokenizerSource } from '@murmuration/tokenizer';
import { fineTuningRecipe, sizeOf } from '../packages/run/src/train/recipes/fine-tuning.ts';
import { chatSource, shownParts } from '../packages/tokenizer/test/chat-tokenizer.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { readFixture } from './tiny-checkpoints.ts';

const templateOf = (answer: string, prompt = ''): string =>
  `{% for m in messages %}<|im_start|>{% if m.role == 'user' %}{{ m.content }}{% else %}${answer}{% endif %}` +
  `{{ eos_token }}{% endfor %}{% if add_generation_prompt %}<|im_start|>${prompt}{% endif %}`;
const switched = '{% if enable_thinking is defined and not enable_thinking %}<think></think>{% endif %}';
const plain = templateOf('{{ m.content }}');
const thinking = templateOf('<think>{{ m.reasoning_content }}</think>{{ m.content }}', switched);
const [eos, stop, unused, rows] = [257, 259, 261, 262];

/** `distance`: between the rows of the stop token and of an unused one. */
function checkpointOf(tokenizer: TokenizerSource, distance = 1) {
  const { config, tensors } = readFixture('llama').checkpoint;
  const [random, width] = [createRandom('rows'), config.hidden_size as number];
  const values = Float32Array.from({ length: rows * width }, () => random.unit() - 0.5);
  for (let i = 0; i < width; i++) values[unused * width + i] = (1 + distance) * values[stop * width + i];
  const table = { shape: [rows, width], storage: 'float32', read: () => values };
  return {
    config: { ...config, vocab_size: rows, eos_token_id: eos },
    tensors: new Map([...tensors].map(([name, each]) => [name, /embed|head/.test(name) ? table : each])),
    tokenizer,
  };
}

async function modelOf(t: TestContext, template: string, { distance = 1, end = eos } = {}): Promise<string> {
  const folder = temporaryFolder(t);
  const checkpoint = checkpointOf(chatSource({ chat_template: template }), distance);
  await saveFolder(folder, checkpoint);
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ ...checkpoint.config, eos_token_id: end }));
  return folder;
}

async function founded(file: string, options = {}): Promise<TokenizerSource> {
  const request = {
    text: {},
    context: 16,
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2 },
  };
  const { model } = await modelFromFile({ file, tokenizer: file, ...request, ...options });
  return { ...readTokenizerFiles(file), chat: model.data.tokenizer.chat };
}

const exchange = (question: string, answer = {}) => [
  { role: 'user', content: question },
  { role: 'assistant', content: 'A', ...answer },
];
const learned = (source: TokenizerSource): string =>
  shownParts(openTokenizer(source).applyChatTemplate?.(exchange('Q')));

function dataOf(t: TestContext, answer = {}): string[] {
  const file = join(temporaryFolder(t), 'chats.jsonl');
  const lines = Array.from({ length: 20 }, (_, at) =>
    JSON.stringify({ messages: exchange(`Q${at}`, answer) }),
  );
  writeFileSync(file, lines.join('\n'));
  return [file];
}
const reasoned = { reasoning_content: 'Because.' };

test('answers end with EOS only where the stop token is untrained and stays so', async (t) => {
  const base = await modelOf(t, plain, { distance: 0.014 });
  assert.match(learned(await founded(base)), /«A\[endoftext\]»$/);
  for (const source of [
    await founded(base, { trains: { kind: 'all' } }),
    await founded(await modelOf(t, plain, { distance: 0.13 })),
    await founded(await modelOf(t, plain, { distance: 0.014, end: stop })),
  ])
    assert.equal(source.chat, readTokenizerFiles(base).chat);
});

test('exports keep the stop token and the thinking switch, which a later run can change', async (t) => {
  const source = await founded(await modelOf(t, thinking, { distance: 0 }), { thinking: false });
  const [folder, ollama] = [temporaryFolder(t), temporaryFolder(t)];
  await saveFolder(folder, checkpointOf(source));
  await saveOllama(ollama, checkpointOf(source));
  for (const each of [source, readTokenizerFiles(folder)])
    assert.equal(learned(each), '[im_start]Q[endoftext][im_start]<think></think>«A[endoftext]»');
  assert.match(
    readFileSync(join(ollama, 'Modelfile'), 'utf8'),
    /<think><\/think>".*\nPARAMETER stop "<\|endoftext\|>"/,
  );
  assert.match(learned(await founded(folder, { thinking: true })), /«<think>/);
});

test('train chooses thinking by the data, unless it is given or the data are private', async (t) => {
  const model = await modelOf(t, thinking);
  const choice = async (given: object, path = model) =>
    (await fineTuningRecipe({ directory: temporaryFolder(t), ...given }, sizeOf(path), path)).recipe.thinking;
  const data = dataOf(t, reasoned);
  const privacy = { epsilon: 1, delta: 1e-6, unit: 'document' };
  assert.equal(await choice({ data }), 'on');
  assert.equal(await choice({ data: dataOf(t) }), 'off');
  assert.equal(await choice({ data, thinking: 'off' }), 'off');
  assert.equal(await choice({ data, privacy }), 'off');
  assert.equal(await choice({ data, privacy, thinking: 'on' }), 'on');
  assert.equal(await choice({ data }, await modelOf(t, templateOf('{{ m.content }}', switched))), 'off');
  const other = await modelOf(t, plain);
  assert.equal(await choice({ data }, other), undefined);
  await assert.rejects(choice({ data, thinking: 'on' }, other), /--thinking cannot be set/);
});

test('lost reasoning is reported', async (t) => {
  const inline = { content: '<think>Because.</think>A' };
  const cases = [
    [thinking, reasoned, false],
    [plain, inline, false],
    [plain, reasoned, true],
    [plain, reasoned, true, 'document'],
    [templateOf("{{ m.content.split('</think>')[-1] }}"), inline, true],
    [templateOf('{{ m.content }}', '<think></think>'), inline, true],
  ] as const;
  for (const [template, answer, isLost, unit] of cases) {
    const { warnings } = await describeTexts({
      paths: dataOf(t, answer),
      tokenizer: await modelOf(t, template),
      unit,
    });
    assert.equal(warnings.join().includes('reasoning of 20 answers is lost'), isLost, template);
  }
});
