/** A part and LoRA of equal size on SmolLM2, each with the defaults of its command. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Friend } from '../friend.ts';
import { jsonOf } from '../json-output.ts';
import { writeTexts } from '../rivals/texts.ts';

export interface LoraComparison {
  /** Bits per byte on the test text. */
  readonly losses: { readonly base: number; readonly part: number; readonly lora: number };
  readonly abovePercent: number;
}

const model = 'HuggingFaceTB/SmolLM2-135M-Instruct';
/** 3.36 million parameters, against the 3.32 million of a default part; alpha is that of `murmur train`. */
const lora = 'lora:r=11,alpha=88';
const sizes = {
  full: { lines: { training: 600, test: 60 }, settings: ['--rounds', '24'] },
  quick: {
    lines: { training: 60, test: 4 },
    settings: ['--rounds', '1', '--steps', '1', '--batch', '1', '--context', '64'],
  },
} as const;

export async function compareWithLora(
  murmur: string,
  directory: string,
  size: keyof typeof sizes,
): Promise<LoraComparison> {
  const { lines, settings } = sizes[size];
  const texts = await writeTexts(directory, ['tr']);
  const [training = '', test = ''] = (['training', 'test'] as const).map((use) => {
    const [file = ''] = texts[use];
    const all = readFileSync(file, 'utf8').split('\n');
    const every = Math.floor(all.length / lines[use]);
    writeFileSync(file, all.filter((_, index) => index % every === 0).join('\n'));
    return file;
  });
  const common = [
    '--data',
    training,
    ...settings,
    '--on-battery',
    '--no-mdns',
    '--listen',
    '/ip4/127.0.0.1/tcp/0',
  ];
  const [withPart, withLora] = ['part', 'lora'].map(
    (name) => new Friend([murmur], join(directory, name)),
  ) as [Friend, Friend];
  await jsonOf(withPart, 'part', 'found', model, '--name', 'tr', ...common);
  await jsonOf(withLora, 'train', model, '--train', lora, ...common);
  const lossOf = async (peer: Friend, ...words: string[]): Promise<number> =>
    (await jsonOf<{ bitsPerByte: number }>(peer, 'eval', '--examples', '0', '--data', test, ...words))[0]
      ?.bitsPerByte ?? Number.NaN;
  const losses = {
    base: await lossOf(withPart, '--part', 'trunk'),
    part: await lossOf(withPart, '--part', 'tr'),
    lora: await lossOf(withLora),
  };
  return { losses, abovePercent: 100 * (losses.part / losses.lora - 1) };
}
