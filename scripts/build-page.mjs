/**
 * Makes what the browser gets of `packages/page`: a page, a script, a style sheet. Plain JavaScript, since every Node that
 * runs murmur builds it.
 *
 *     node scripts/build-page.mjs [FOLDER [--list]]
 *
 * `--list` prints the files that were bundled.
 */
import { copyFileSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

// @reads packages/page/browser/**
const source = fileURLToPath(new URL('../packages/page/browser', import.meta.url));
const into = resolve(process.argv[2] ?? join(source, '../dist/browser'));

mkdirSync(into, { recursive: true });
const { metafile } = await build({
  absWorkingDir: join(source, '../../..'),
  entryPoints: { page: join(source, 'main.tsx') },
  outdir: into,
  bundle: true,
  minify: true,
  format: 'esm',
  platform: 'browser',
  conditions: ['murmuration-source'],
  target: ['chrome111', 'firefox115', 'safari16.4'],
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
});
for (const name of ['index.html', 'icon.svg']) copyFileSync(join(source, name), join(into, name));
if (process.argv[3] === '--list') console.log(Object.keys(metafile.inputs).join('\n'));
