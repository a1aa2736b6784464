/** Every place that holds the version of the product. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ownVersion = /(?<="name": "murmuration-peer",\s+"version": ")[^"]+/g;

/** Each pattern matches the version alone. */
export const versionPlaces: Readonly<Record<string, RegExp>> = {
  'package.json': ownVersion,
  'package-lock.json': ownVersion,
  'packages/base/src/version.ts': /(?<=thisRelease: Release = \{ version: ')[^']+/g,
  'packages/trainer/python/pyproject.toml': /(?<=^version = ")[^"]+/gm,
  'README.md': /(?<=murmuration-peer-)[\d.]+(?=\.tgz)/g,
  'docs/install.md': /(?<=murmuration-peer-)[\d.]+(?=\.tgz)/g,
};

export function setVersion(root: string, version: string): void {
  for (const [file, pattern] of Object.entries(versionPlaces)) {
    const text = readFileSync(join(root, file), 'utf8');
    if (text.match(pattern) === null)
      throw new Error(`${file} has no version that matches ${pattern}. Correct scripts/set-version.ts.`);
    writeFileSync(join(root, file), text.replaceAll(pattern, version));
  }
}
