/**
 * Every place that holds the version of the product. `node scripts/set-version.ts 1.3.0-dev` sets it.
 * PEP 440 allows that spelling, and pip shows it as `1.3.0.dev0`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ownVersion = /(?<="name": "murmuration-peer",\s+"version": ")[^"]+/g;

/** Each pattern matches the version alone. */
export const versionPlaces: Readonly<Record<string, RegExp>> = {
  'package.json': ownVersion,
  'package-lock.json': ownVersion,
  'packages/base/src/version.ts': /(?<=thisRelease: Release = \{ version: ')[^']+/g,
  'packages/trainer/python/pyproject.toml': /(?<=^version = ")[^"]+/gm,
  'README.md': /(?<=murmuration-peer-)\S+(?=\.tgz)/g,
  'docs/install.md': /(?<=murmuration-peer-)\S+(?=\.tgz)/g,
};

export function setVersion(root: string, version: string): void {
  for (const [file, pattern] of Object.entries(versionPlaces)) {
    const text = readFileSync(join(root, file), 'utf8');
    if (text.match(pattern) === null)
      throw new Error(`${file} has no version that matches ${pattern}. Correct scripts/set-version.ts.`);
    writeFileSync(join(root, file), text.replaceAll(pattern, version));
  }
}

if (import.meta.main) {
  const [version = ''] = process.argv.slice(2);
  if (!/^\d+\.\d+\.\d+-dev$/.test(version))
    throw new Error('Expected a version such as 1.3.0-dev. `npm run release` sets that of a release.');
  setVersion(join(import.meta.dirname, '..'), version);
}
