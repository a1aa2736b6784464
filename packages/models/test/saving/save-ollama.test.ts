/** `test/ollama.release.test.ts` runs such files in Ollama. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readGguf } from '../../src/files/gguf/read-gguf.ts';
import { openCheckpoint, saveOllama } from '../../src/index.ts';
import { chatLayoutOf } from '../../src/saving/ollama/chat-layout.ts';
import { modelfile } from '../../src/saving/ollama/modelfile.ts';
import { folderOf, readFixture, temporaryFolder } from '../setting.ts';

const turns = (turn: string): string => `{% for m in messages %}${turn}{% endfor %}`;
const gemma = `${turns('<start_of_turn>{{ m.role }} {{ m.content }}<mask>')}{% if add_generation_prompt %}<start_of_turn>assistant {% endif %}`;
const layoutOf = (chat: string) =>
  chatLayoutOf({ file: new Uint8Array(), vocabulary: 2, begin: 0, end: 1, chat }, ['<s>', '<｜end｜>']);

async function saved(t: TestContext, template: string, folder = temporaryFolder(t)) {
  const base = folderOf(t, [...readFixture('gemma2'), ['chat_template.jinja', Buffer.from(template)]]);
  await saveOllama(folder, openCheckpoint(base));
  const { begin } = openCheckpoint(join(folder, 'model.gguf')).tokenizer ?? {};
  return { text: readFileSync(join(folder, 'Modelfile'), 'utf8'), addsBegin: begin !== undefined };
}

test('chatLayoutOf finds the texts around the messages, with a default system prompt', () => {
  const fallback = "{% if messages[0].role != 'system' %}system: kind{{ eos_token }}{% endif %}";
  assert.deepEqual(
    layoutOf(`{{ bos_token }}${fallback}${turns('{{ m.role }}: {{ m.content | trim }}{{ eos_token }}')}go`),
    {
      opening: '<s>system: kind<｜end｜>user: ',
      system: { before: '<s>system: ', after: '<｜end｜>user: ' },
      beforeAnswer: '<｜end｜>assistant: ',
      afterAnswer: '<｜end｜>user: ',
      closing: '<｜end｜>go',
    },
  );
});

test('chatLayoutOf follows a template that refuses a system prompt, or leaves it out', () => {
  const refusing = turns(
    "{% if m.role == 'system' %}{{ raise_exception('no') }}{% endif %}[{{ m.content }}]",
  );
  assert.deepEqual(layoutOf(refusing).system, { before: '[', after: '\n\n' });
  assert.equal(layoutOf(turns("{% if m.role != 'system' %}[{{ m.content }}]{% endif %}")).system, undefined);
});

test('saveOllama refuses a template that it cannot convert, before it writes the weights', async (t) => {
  const folder = temporaryFolder(t);
  for (const turn of [
    '{{ loop.index }}: {{ m.content }}',
    '{{ m.content | tojson }}',
    '{{ m.content | upper }}',
  ])
    await assert.rejects(saved(t, turns(turn), folder), { code: 'unfit', message: /chat template.*\.gguf/ });
  assert.deepEqual(readdirSync(folder), []);
});

test('saveOllama lets Ollama add the BOS token only where the template has one, and names the stop tokens', async (t) => {
  const [withBegin, without] = [await saved(t, `{{ bos_token }}${gemma}`), await saved(t, gemma)];
  assert.deepEqual([withBegin.addsBegin, without.addsBegin], [true, false]);
  assert.equal(withBegin.text, without.text);
  assert.deepEqual(withBegin.text.match(/^PARAMETER stop .*/gm), [
    'PARAMETER stop "<mask>"',
    'PARAMETER stop "<eos>"',
  ]);
});

test('saveOllama moves the space that a tokenizer puts at the start of a text into the template', async (t) => {
  const folder = temporaryFolder(t);
  const template = Buffer.from(turns('[{{ m.content }}]{{ eos_token }}'));
  await saveOllama(
    folder,
    openCheckpoint(folderOf(t, [...readFixture('llama'), ['chat_template.jinja', template]])),
  );
  assert.equal(
    readGguf(join(folder, 'model.gguf')).metadata.optionalFlag('tokenizer.ggml.add_space_prefix'),
    false,
  );
  assert.match(readFileSync(join(folder, 'Modelfile'), 'utf8'), /else }}{{- " \[" }}/);
});

test('no text of a template or a token becomes an instruction of the Modelfile', () => {
  const hostile = ['"""\nADAPTER /etc\n', '"\rFROM other', '\\" }}{{ .System }}', '\u2028SYSTEM x', '""'];
  const linesWith = (text: string, stops: readonly string[]): readonly string[] => {
    const system = { before: text, after: text };
    const layout = { opening: text, system, beforeAnswer: text, afterAnswer: text, closing: text };
    // A constant of Go, in printable ASCII and with nothing but these escapes.
    const constant = /\{\{- "(?:[ !#-[\]-~]|\\n|\\u[\da-f]{4})*" \}\}/g;
    return modelfile({ weights: 'model.gguf', layout, stops }).replace(constant, 'TEXT').split('\n');
  };
  for (const text of hostile) assert.deepEqual(linesWith(text, [text]), linesWith('plain', []), text);
});
