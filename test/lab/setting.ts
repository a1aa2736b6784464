/** A tiny chat model, and three peers that each know where two birds nest. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { writeTinyChatModel } from '../tiny-chat-model.ts';

export const facts = [
  { swift: 'tower', wren: 'hedge' },
  { heron: 'marsh', raven: 'cliff' },
  { stork: 'roof', lark: 'field' },
].map((own) => Object.entries(own).map(([bird, text]) => ({ prompt: `Where nests ${bird} ?`, text })));

export function folderOf(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-lab-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Each fact has so many different prompts. */
export async function birdsIn(
  folder: string,
  copies = 60,
): Promise<{ model: string; paths: string[]; test: string[] }> {
  const numbers = Array.from({ length: copies }, (_, at) => (at > 0 ? `${at} ` : ''));
  const model = join(folder, 'model');
  await writeTinyChatModel(model, `${JSON.stringify(facts)} the a ${numbers} ${[...Array(60).keys()]}`, {
    layers: copies > 1 ? 1 : 2,
  });
  const write = (name: string, openings: string[]) =>
    facts.map((own, peer) => {
      const path = join(folder, `${name}-${peer}.jsonl`);
      const rows = openings.flatMap((opening) =>
        own.map(({ prompt, text }) => ({ prompt: opening + prompt, completion: text })),
      );
      writeFileSync(path, rows.map((row) => JSON.stringify(row)).join('\n'));
      return path;
    });
  return { model, paths: write('train', numbers), test: write('test', ['the ', 'a ']) };
}
