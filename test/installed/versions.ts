import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

interface Manifest {
  readonly name: string;
  readonly version: string;
}

const read = (path: string | URL): unknown => JSON.parse(readFileSync(path, 'utf8'));
const { packages } = read(new URL('../../package-lock.json', import.meta.url)) as {
  readonly packages: Readonly<Record<string, Pick<Manifest, 'version'>>>;
};
const locked = new Set(
  Object.entries(packages).map(([path, { version }]) => `${path.split('node_modules/').at(-1)}@${version}`),
);

function installedBelow(folder: string): Manifest[] {
  return globSync(['node_modules/*/package.json', 'node_modules/@*/*/package.json'], { cwd: folder }).flatMap(
    (path) => [read(join(folder, path)) as Manifest, ...installedBelow(join(folder, dirname(path)))],
  );
}

/** Every package that npm installed below `folder`, or that is bundled in `installed`, has a version of the lock file. */
export function assertLockedVersions(folder: string, installed: string = folder): void {
  const notices = readFileSync(join(installed, 'dist/THIRD-PARTY-NOTICES.txt'), 'utf8');
  const found = [
    ...installedBelow(folder)
      .filter(({ name }) => name !== 'murmuration-peer')
      .map(({ name, version }) => `${name}@${version}`),
    ...(notices.match(/(?<=^=== )\S+@\S+$/gm) ?? []),
  ];
  for (const name of ['onnxruntime-node', 'sharp', 'semver', 'libp2p', 'hyparquet', 'preact'])
    assert.ok(
      found.some((each) => each.startsWith(`${name}@`)),
      `${name} is not among ${found}`,
    );
  assert.deepEqual(
    found.filter((each) => !locked.has(each)),
    [],
  );
}
