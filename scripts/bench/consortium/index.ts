/** Question `consortium`: do three sites behind a firewall train a classifier as well as Flower does? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { whyNoFirewall } from '../../../test/harness/firewall/firewall.ts';
import { installInto, packInto } from '../../install-package.ts';
import { type Kind, type Outcome, play, quickSettings } from './play.ts';
import { installFlower, type Rivals, trainRivals, writeSites } from './python.ts';

const kinds: readonly Kind[] = ['table', 'images'];

const flags = {
  parts: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  verbose: { type: 'boolean', default: false },
  quick: { type: 'boolean', default: false },
} as const;

interface Compared {
  readonly common: Outcome;
  readonly private: Outcome;
  readonly rivals: Rivals;
}

function figuresOf({ common, private: protectedRun, rivals }: Compared): object {
  const { score, rounds, samples, seconds, bytes } = common;
  return { common: score, ...rivals, private: protectedRun.score, rounds, samples, seconds, bytes };
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values, positionals } = parseArgs({
    args: [...options],
    options: flags,
    allowPositionals: true,
  });
  const settings = [...(values.quick ? quickSettings : []), ...positionals];
  const named = values.parts?.split(',') ?? (values.quick ? ['table'] : kinds);
  const wanted = kinds.filter((kind) => named.includes(kind));
  if (wanted.length < named.length) throw new Error(`--parts: expected some of ${kinds}`);
  const obstacle = whyNoFirewall();
  if (obstacle) throw new Error(`This benchmark ${obstacle}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-consortium-'));
  const at = (name: string): string => join(directory, name);
  try {
    const murmur = [
      values.murmur
        ? resolve(values.murmur)
        : installInto(at('installed'), packInto(at('packed')), at('npm')),
    ];
    const python = values.python ?? installFlower(at('python'));

    async function run(kind: Kind, isPrivate: boolean): Promise<Outcome> {
      const name = isPrivate ? `private ${kind}` : kind;
      const outcome = await play(
        { murmur, kind, data: at(kind), isPrivate, settings },
        at(`sites of ${name}`),
      );
      const { score, rounds, seconds, bytes, outputs } = outcome;
      if (values.verbose) console.log(outputs.join('\n'));
      console.log(
        `${name}: ${score.toFixed(4)} after ${rounds} rounds, ${seconds.toFixed(0)} s, ${(bytes / 1e6).toFixed(1)} MB per site`,
      );
      return outcome;
    }

    const results = new Map<Kind, Compared>();
    for (const kind of wanted) {
      writeSites(python, kind, at(kind));
      const common = await run(kind, false);
      const rivals = trainRivals(python, kind, at(kind), common.samples);
      console.log(
        `  pooled ${rivals.pooled.toFixed(4)}, best site alone ${rivals.bestAlone.toFixed(4)}, ` +
          `Flower ${rivals.flower.toFixed(4)} with ${(rivals.flowerBytes / 1e6).toFixed(1)} MB per site`,
      );
      results.set(kind, { common, rivals, private: await run(kind, true) });
    }
    const all = [...results.values()];
    const runs = all.flatMap((each) => [each.common, each.private]);
    const sumOf = (bytesOf: (each: Compared) => number): number =>
      all.reduce((sum, each) => sum + bytesOf(each), 0);
    return {
      throughProxy: runs.every(({ throughProxy }) => throughProxy),
      equalRoots: runs.every(({ equalRoots }) => equalRoots),
      ...Object.fromEntries([...results].map(([kind, compared]) => [kind, figuresOf(compared)])),
      bytesRatioToFlower: sumOf(({ common }) => common.bytes) / sumOf(({ rivals }) => rivals.flowerBytes),
    };
  } finally {
    removeTree(directory);
  }
}
