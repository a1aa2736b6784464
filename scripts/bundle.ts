/**
 * Makes `dist/`, what `npm pack` puts into the package: the command, its child processes, and one file for each library
 * that programs may import, with its types. Dependencies are bundled, so users get the versions of package-lock.json.
 * Only native packages are left to npm.
 *
 *     node scripts/bundle.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { bundleCode, runScript } from './bundle-code.ts';
import { noticesOf } from './bundle-notices.ts';
import { copyForeignTypes, writeTypes } from './bundle-types.ts';
import { libraries } from './libraries.ts';
import { expectedDependencies } from './locked-versions.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

function checkDependencies(): void {
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly dependencies: unknown;
  };
  const expected = expectedDependencies();
  if (!isDeepStrictEqual(dependencies, expected))
    throw new Error(
      `package.json must pin the native packages and what they need, and nothing else. Set its dependencies to\n${JSON.stringify(expected, null, 2)}`,
    );
}

/** Returns the files of other packages that were copied. */
function bundleTypes(): string[] {
  const compiler = 'node_modules/typescript/bin/tsc';
  const into = join(dist, 'types');
  runScript(compiler, '-b');
  writeTypes({ root, into, libraries });
  const entries = libraries.map((name) => join(into, name, 'library.d.ts'));
  const listing = [
    '--ignoreConfig',
    '--listFilesOnly',
    '--deduplicatePackages',
    'false',
    '--module',
    'nodenext',
  ];
  const files = runScript(compiler, ...listing, ...entries);
  return copyForeignTypes(root, into, files);
}

checkDependencies();
const bundled = await bundleCode(dist);
writeFileSync(join(dist, 'THIRD-PARTY-NOTICES.txt'), noticesOf(root, [...bundled, ...bundleTypes()]));
