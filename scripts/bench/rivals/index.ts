/** Question `rivals`: do four peers train a transformer from scratch better than Flower in equal time? See README.md. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { Lan, whyNoNamespaces } from '../../../test/harness/lan/lan.ts';
import { installInto, packInto } from '../../install-package.ts';
import { installFlower } from '../pythons.ts';
import { bestOfFlower } from './flower.ts';
import { type Outcome, printOutcome } from './outcome.ts';
import { type Job, play } from './play.ts';
import { writeTexts } from './texts.ts';

const parts = ['ours', 'flower', 'slow'] as const;

const flags = {
  parts: { type: 'string', default: parts.join() },
  seconds: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  'no-search': { type: 'boolean' },
  quick: { type: 'boolean', default: false },
} as const;

/** Two of the four peers have the slow connection, so every quorum needs one of them. */
const slowLan = {
  ports: 4,
  delayMs: 25,
  loss: 0,
  slow: { ports: [2, 3], bitsPerSecond: 500_000 },
  seed: '1',
} as const;

const percentBelow = (ours: Outcome, other: Outcome): number =>
  100 * (1 - ours.bitsPerByte / other.bitsPerByte);

async function playSlow(job: Job, directory: string): Promise<Outcome> {
  const lan = await Lan.create(slowLan);
  try {
    const outcome = await play({ ...job, lan }, directory);
    printOutcome(`slow, ${job.founding}`, outcome);
    return outcome;
  } finally {
    await lan.remove();
  }
}

function readOptions(options: readonly string[]) {
  const { values, positionals } = parseArgs({ args: [...options], options: flags, allowPositionals: true });
  const wanted = parts.filter((part) => values.parts.split(',').includes(part));
  if (wanted.length < values.parts.split(',').length) throw new Error(`--parts: expected some of ${parts}`);
  const seconds = Number(values.seconds ?? (values.quick ? 10 : 240));
  if (!(seconds >= 5)) throw new Error(`--seconds: expected at least 5, got ${values.seconds}`);
  const obstacle = wanted.includes('slow') && whyNoNamespaces();
  if (obstacle) throw new Error(`Cannot run the part slow: ${obstacle}. Pass --parts ours,flower.`);
  return {
    ...values,
    wanted,
    seconds,
    searches: !values.quick && !values['no-search'],
    settings: positionals,
  };
}

export async function bench(options: readonly string[]): Promise<object> {
  const { wanted, seconds, searches, settings, ...given } = readOptions(options);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-rivals-'));
  const at = (name: string): string => join(directory, name);
  try {
    const texts = await writeTexts(at('texts'));
    if (given.quick)
      for (const path of texts.test) writeFileSync(path, readFileSync(path, 'utf8').slice(0, 2_000));
    let murmur = given.murmur && resolve(given.murmur);
    const jobOf = (founding: Job['founding']): Job => {
      murmur ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
      return { murmur, founding, texts, seconds, settings: founding === 'train' ? settings : [] };
    };

    async function compareSlow(): Promise<object> {
      const train = await playSlow(jobOf('train'), at('slow-train'));
      const init = await playSlow(jobOf('init'), at('slow-init'));
      return { train, init, belowInitPercent: percentBelow(train, init) };
    }

    const ours = wanted.includes('ours') ? await play(jobOf('train'), at('ours')) : undefined;
    if (ours) printOutcome('ours', ours);
    const flower = wanted.includes('flower')
      ? bestOfFlower(given.python ?? installFlower(at('python')), texts, seconds, searches)
      : undefined;
    const ratios = ours &&
      flower && {
        belowFlowerPercent: percentBelow(ours, flower),
        bytesRatio: ours.sentBytes / flower.sentBytes,
        tokensRatio: ours.tokensPerSecond / flower.tokensPerSecond,
      };
    return { ours, flower, ...ratios, slow: wanted.includes('slow') ? await compareSlow() : undefined };
  } finally {
    removeTree(directory);
  }
}
