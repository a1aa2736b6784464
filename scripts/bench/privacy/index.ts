/** Question `privacy`: what does a promise to those in the data cost, and what does it hide? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { formatTable } from '../../../packages/cli/src/terminal/table.ts';
import { shuffled } from '../leaks/records.ts';
import { type AuditFigures, auditPromises } from './audit-promises.ts';
import { baseModel } from './base-model.ts';
import { epsilons, growth, languageAudit, sizes } from './defaults.ts';
import { readGlosses } from './glosses.ts';
import { Laboratory } from './laboratory.ts';
import { auditLanguageModel, checkLanguageAudit } from './language-model.ts';

/** What a promise of one ε costs and hides; losses in bits per byte of records that nobody has. */
interface PrivacyFigures extends AuditFigures {
  readonly lossPlain: number;
  readonly lossPrivate: number;
  readonly lossUntrained: number;
  /** Of telling a small folder's notes from others, by the common model. */
  readonly attackAucPlain: number;
  readonly attackAucPrivate: number;
  /** Seconds of an inner step. */
  readonly stepTimes: { readonly plain: number; readonly private: number };
}

/** What so many peers with so many records each reach, by the ε of their promise; that of none is 0. */
interface Grown {
  readonly peers: number;
  readonly records: number;
  readonly losses: Readonly<Record<number, number>>;
}

function print(all: readonly PrivacyFigures[]): void {
  const [{ lossUntrained, lossPlain, attackAucPlain, stepTimes }] = all as [PrivacyFigures];
  const row = (name: string, loss: number, auc: number, seconds?: number): string[] => {
    const gain = (lossUntrained - loss) / (lossUntrained - lossPlain);
    return [name, loss.toFixed(3), `${(100 * gain).toFixed(0)} %`, auc.toFixed(2), seconds?.toFixed(2) ?? ''];
  };
  const rows = all.map(({ epsilon, lossPrivate, attackAucPrivate, stepTimes }) =>
    row(`ε = ${epsilon}`, lossPrivate, attackAucPrivate, stepTimes.private),
  );
  console.log(
    formatTable(
      ['promise', 'bits per byte', 'of the gain', 'attack, AUC', 'step, s'],
      [
        row('not taught', lossUntrained, 0.5),
        row('none', lossPlain, attackAucPlain, stepTimes.plain),
        ...rows,
      ],
    ),
  );
}

async function auditedLanguageModel(directory: string): Promise<object> {
  const found = await auditLanguageModel(directory);
  const { lowerBound, sensitivity } = found;
  console.log(`language model: audited ε ${lowerBound.toFixed(2)}, sensitivity ${sensitivity.toFixed(3)}`);
  checkLanguageAudit(found);
  return { epsilon: languageAudit.epsilon, auditedEpsilon: lowerBound, sensitivity };
}

/** How the loss falls with more records and more peers. */
async function grow(laboratory: Laboratory, promised: readonly number[]): Promise<Grown[]> {
  const grown: Grown[] = [];
  for (const { peers, records } of growth) {
    const losses: Record<number, number> = {};
    for (const epsilon of [0, ...promised])
      losses[epsilon] = (await laboratory.teach(epsilon, peers, records)).after;
    grown.push({ peers, records, losses });
  }
  const header = ['peers', 'records each', 'no promise', ...promised.map((epsilon) => `ε = ${epsilon}`)];
  const rows = grown.map(({ peers, records, losses }) => [
    ...[`${peers}`, `${records}`],
    ...[0, ...promised].map((epsilon) => (losses[epsilon] ?? Number.NaN).toFixed(3)),
  ]);
  console.log(`bits per byte\n${formatTable(header, rows)}`);
  return grown;
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      quick: { type: 'boolean', default: false },
      audit: { type: 'boolean', default: false },
      growth: { type: 'boolean', default: false },
      epsilon: { type: 'string', multiple: true },
    },
  });
  const promised = values.epsilon?.map(Number) ?? (values.quick ? epsilons.slice(-1) : epsilons);
  if (!promised.every((epsilon) => epsilon > 0)) throw new Error('--epsilon: expected numbers above 0');
  if (values.audit && values.growth) throw new Error('expected --audit or --growth, got both');
  const size = values.quick ? 'quick' : 'full';
  const { peers, records, baseRounds } = sizes[size];
  const startedMs = performance.now();
  const tell = (what: string): void =>
    console.log(`${((performance.now() - startedMs) / 60_000).toFixed(1).padStart(5)} min  ${what}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-privacy-'));
  try {
    const audits = values.growth ? [] : await auditPromises(join(directory, 'audit'), promised);
    const languageModel = values.growth ? undefined : await auditedLanguageModel(join(directory, 'language'));
    if (values.audit) return { ...audits.at(-1), all: audits, languageModel };
    tell('the model that everybody has');
    const file = await baseModel(baseRounds);
    const glosses = shuffled(await readGlosses(), 'glosses');
    const laboratory = new Laboratory({ directory, file, size, glosses, tell });
    if (values.growth) return { growth: await grow(laboratory, promised) };
    const plain = await laboratory.teach(0, peers, records);
    const attackAucPlain = await laboratory.attack(0);
    const all: PrivacyFigures[] = [];
    for (const audited of audits) {
      const { epsilon } = audited;
      const kept = await laboratory.teach(epsilon, peers, records);
      all.push({
        ...audited,
        lossPlain: plain.after,
        lossPrivate: kept.after,
        lossUntrained: plain.before,
        attackAucPlain,
        attackAucPrivate: await laboratory.attack(epsilon),
        stepTimes: { plain: plain.stepSeconds, private: kept.stepSeconds },
      });
    }
    print(all);
    return { ...all.at(-1), all, languageModel };
  } finally {
    removeTree(directory);
  }
}
