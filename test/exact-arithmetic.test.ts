import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const root = join(import.meta.dirname, '..');
const { overrides } = JSON.parse(readFileSync(join(root, 'biome.json'), 'utf8'));

test('the lint rule on replicated arithmetic lists only code that exists', () => {
  const { includes } = overrides.find(({ plugins }) => plugins?.includes('./test/exact-arithmetic.grit'));
  for (const pattern of includes) assert.ok(existsSync(join(root, pattern.replace(/^!|\*\*/g, ''))), pattern);
});

test('lint rejects approximated operations in replicated code, and no exact ones', (t) => {
  const rejected = [
    'Math.exp(x)',
    '[x].map(Math.log)',
    'Math.hypot(x)',
    "Math['cos'](x)",
    'Math',
    'x ** 2',
    '2 ** x',
    '2 ** 0.5',
    '12 ** 30',
    'x **= 2',
  ];
  const accepted = ['Math.sqrt(x)', 'Math.PI', '2 ** 31', '2 ** -24', 'x * x', 'x *= 2'];
  const all = [...rejected, ...accepted];
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-lint-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const file of ['biome.json', '.gitignore', ...overrides.flatMap(({ plugins = [] }) => plugins)])
    cpSync(join(root, file), join(folder, file));
  const source = join(folder, 'packages/delta/src');
  mkdirSync(source, { recursive: true });
  writeFileSync(join(source, 'a.ts'), all.map((code, at) => `export const a${at} = ${code};`).join('\n'));
  const lint = [join(root, 'node_modules/@biomejs/biome/bin/biome'), 'lint', '--reporter=github', 'packages'];
  const { stdout } = spawnSync(process.execPath, lint, { cwd: folder, encoding: 'utf8' });
  const found = [...stdout.matchAll(/^::error title=plugin.*?,line=(\d+)/gm)].map(
    ([, line]) => all[line - 1],
  );
  assert.deepEqual(new Set(found), new Set(rejected));
});
