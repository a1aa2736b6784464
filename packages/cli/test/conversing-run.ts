/** A small run whose model knows conversations, and data for its peer. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runMurmur } from './murmur-process.ts';

const words = fileURLToPath(new URL('../../run/test/use/fixtures/small-gpt2', import.meta.url));
const template = `
{%- for message in messages %}{{ message.role + ': ' + message.content + eos_token }}{% endfor %}
{%- if add_generation_prompt %}assistant: {% endif %}`;

export interface ConversingRun {
  readonly store: string;
  readonly data: string;
}

/** Returns its folder. */
export function writeChatTokenizer(directory: string): string {
  const tokenizer = join(directory, 'tokenizer');
  mkdirSync(tokenizer);
  cpSync(words, tokenizer, { recursive: true, filter: (path) => !/\.gz$|expected/.test(path) });
  const settings = join(tokenizer, 'tokenizer_config.json');
  const read = JSON.parse(readFileSync(settings, 'utf8')) as object;
  writeFileSync(settings, JSON.stringify({ ...read, chat_template: template }));
  return tokenizer;
}

export async function foundConversingRun(directory: string): Promise<ConversingRun> {
  const [store, data] = [join(directory, 'run'), join(directory, 'conversations.jsonl')];
  const tokenizer = writeChatTokenizer(directory);
  const lines = Array.from({ length: 300 }, (_, line) => ({
    messages: [
      { role: 'user', content: `what comes after ${line}?` },
      { role: 'assistant', content: `${line + 1} does` },
    ],
  }));
  writeFileSync(data, lines.map((line) => JSON.stringify(line)).join('\n'));
  const size = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '64', '--batch', '2'];
  const { code, stderr } = await runMurmur('init', '--store', store, '--tokenizer', tokenizer, ...size);
  assert.equal(code, 0, stderr);
  return { store, data };
}
