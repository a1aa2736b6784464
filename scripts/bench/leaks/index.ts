/** Question `leaks`: what does somebody learn of a peer's data who sees all that leaves it? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseGuarantee } from '@murmuration/privacy';
import { removeTree } from '@murmuration/system';
import { formatTable } from '../../../packages/cli/src/terminal/table.ts';
import { fixed } from '../cells.ts';
import type { Sides } from '../record.ts';
import { attackAdapters } from './adapters.ts';
import { attackClassSums } from './class-sums.ts';
import type { Finding, SettingInit } from './finding.ts';
import { attackManyNotes, attackNotes } from './notes.ts';
import { attackSamples } from './samples.ts';
import { attackWords } from './words.ts';

const settings: Readonly<Record<string, (init: SettingInit) => Promise<readonly Finding[]>>> = {
  notes: attackNotes,
  'many-notes': attackManyNotes,
  words: attackWords,
  samples: attackSamples,
  adapters: attackAdapters,
  'class-sums': attackClassSums,
};

/** What was found of a peer as it comes, and of one that protects its data, if somebody asks for that. */
interface Findings {
  readonly open: Readonly<Record<string, readonly Finding[]>>;
  readonly protected?: Readonly<Record<string, readonly Finding[]>>;
}

function print({ open, protected: hidden }: Findings): void {
  const rows = Object.entries(open).flatMap(([setting, findings]) =>
    findings.map(({ attack, measure, guess, control, found }, at) => [
      ...[setting, attack, measure, guess.toFixed(2), fixed(control, 2), found.toFixed(2)],
      ...(hidden ? [(hidden[setting]?.[at]?.found ?? Number.NaN).toFixed(2)] : []),
    ]),
  );
  const header = [
    'setting',
    'what is asked',
    'measure',
    'a guess',
    'control',
    'an observer',
    ...(hidden ? ['protected'] : []),
  ];
  console.log(formatTable(header, rows, ['left', 'left', 'left', 'right', 'right', 'right', 'right']));
}

export async function bench(options: readonly string[], recorded: Sides): Promise<Findings> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      quick: { type: 'boolean', default: false },
      setting: { type: 'string', multiple: true, default: Object.keys(settings) },
      seed: { type: 'string', default: '' },
      privacy: { type: 'string' },
    },
  });
  const size = values.quick ? 'quick' : 'full';
  const guarantee = values.privacy === undefined ? undefined : parseGuarantee(values.privacy);
  const unknown = values.setting.find((name) => !Object.hasOwn(settings, name));
  if (unknown !== undefined)
    throw new Error(`--setting: expected ${Object.keys(settings).join(', ')}, got ${unknown}`);

  async function attack(name: string, isProtected: boolean): Promise<readonly Finding[]> {
    const directory = mkdtempSync(join(tmpdir(), 'murmuration-leaks-'));
    const startedMs = performance.now();
    const privacy = isProtected && guarantee ? { guarantee, ledger: join(directory, 'ledger') } : undefined;
    try {
      return (await settings[name]?.({ directory, size, seed: values.seed, engine: { privacy } })) ?? [];
    } finally {
      removeTree(directory);
      const minutes = (performance.now() - startedMs) / 60_000;
      console.log(`${minutes.toFixed(1).padStart(5)} min  ${name}${isProtected ? ', protected' : ''}`);
    }
  }

  async function attackAll(isProtected: boolean): Promise<Record<string, readonly Finding[]>> {
    const findings: Record<string, readonly Finding[]> = {};
    for (const name of Object.keys(settings)) {
      const key = isProtected ? `${name}/DP` : name;
      const found = values.setting.includes(name)
        ? await recorded.once(key, () => attack(name, isProtected))
        : recorded.carriedOver<readonly Finding[]>(key);
      if (found) findings[name] = found;
    }
    return findings;
  }

  const open = await attackAll(false);
  const findings: Findings = guarantee ? { open, protected: await attackAll(true) } : { open };
  print(findings);
  return findings;
}
