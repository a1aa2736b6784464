import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { publicIndexOf } from '../scripts/libraries.ts';

test('the generated reference is up to date, and describes every event and error code', () => {
  const script = join(import.meta.dirname, '../scripts/reference.ts');
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--conditions=murmuration-source', script, '--check'],
    { encoding: 'utf8', timeout: 280_000 },
  );
  assert.ok(status === 0, stderr);
});

test('the library reference has exactly the values and types that each entry point exports', () => {
  const read = (url: URL): string => readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  const { name, exports } = JSON.parse(read(new URL('../package.json', import.meta.url)));
  const sections = read(new URL('../docs/reference/exports.md', import.meta.url)).split(/^## /m);
  for (const path of Object.keys(exports).filter((one) => one !== './package.json')) {
    const names = [...publicIndexOf(path.slice(2)).matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(
      ([, list]) => list.split(',').flatMap((one) => /\w+$/.exec(one.trim()) ?? []),
    );
    const section = sections.find((text) => text.startsWith(`\`${name}${path.slice(1)}\``)) ?? '';
    const described = section.matchAll(/^### `(\w+)`\n\n(?:.+\n\n)+```ts sketch\n\w+ \1\b/gm);
    assert.deepEqual([...described].map(([, exported]) => exported).sort(), names.sort());
  }
});
