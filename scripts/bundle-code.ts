/** The part of the package that runs: the command, its child processes, the libraries, the dashboard and the trainer. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { codecFile, wasmCodecs } from '../packages/datasets/src/images/dicom/codec-files.ts';
import { cmapFolder } from '../packages/documents/src/pdf/cmaps.ts';
import { libraries, publicIndexOf, sourceFolderOf } from './libraries.ts';
import { nativePackages, replaceablePackages } from './locked-versions.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

const publicIndexes: Plugin = {
  name: 'public-indexes',
  setup({ onResolve, onLoad }) {
    const namespace = 'library';
    onResolve({ filter: /^library:/ }, ({ path }) => ({ path: path.replace('library:', ''), namespace }));
    onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: publicIndexOf(path),
      resolveDir: sourceFolderOf(path),
      loader: 'ts',
    }));
  },
};

/** Importing `node:http` reads all its getters, and so loads undici: 0.1 s at each start. Requiring it does not. */
const requiredHttp: Plugin = {
  name: 'required-http',
  setup({ onResolve, onLoad }) {
    const namespace = 'required';
    onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === 'import-statement' ? { path: 'http', namespace } : undefined,
    );
    onLoad({ filter: /./, namespace }, () => ({ contents: "module.exports = require('node:http');" }));
  },
};

/** Emscripten's loaders read `__dirname`, which a bundle lacks. They are given their WebAssembly, so any value does. */
const emscripten: Plugin = {
  name: 'emscripten',
  setup({ onLoad }) {
    onLoad({ filter: /wasm_decode\.js$/ }, ({ path }) => ({
      contents: `const __dirname = '';${readFileSync(path, 'utf8')}`,
    }));
  },
};

/** The launcher stays as it is, since old Nodes read it; it finds `main.js` beside it. */
function writeLauncher(dist: string): void {
  const [inClone, inPackage] = ["import('../dist/entry.js')", "import('./main.js')"];
  const launcher = readFileSync(join(root, 'packages/cli/bin/murmur.js'), 'utf8');
  if (!launcher.includes(inClone)) throw new Error(`packages/cli/bin/murmur.js: expected ${inClone}`);
  writeFileSync(join(dist, 'murmur.js'), launcher.replace(inClone, inPackage), { mode: 0o755 });
}

/** What Python and its tools leave beside their files, and what only a clone needs. */
const leftBehind = /(^|\/)(tests|build|__pycache__|\.[^/]*|[^/]*\.egg-info)$/;

/** The trainer for PyTorch and what others need to write one, where `packages/trainer/src/shipped.ts` looks for it. */
function copyTrainer(dist: string): void {
  const from = join(root, 'packages/trainer');
  for (const name of ['python', 'examples', 'PROTOCOL.md'])
    cpSync(join(from, name), join(dist, 'trainer', name), {
      recursive: true,
      filter: (path) => !leftBehind.test(relative(from, path).replaceAll(sep, '/')),
    });
}

/** Where `packages/documents/src/pdf/cmaps.ts` looks for them, with their licence. Returns the folder that was copied. */
function copyCmaps(dist: string): string {
  cpSync(cmapFolder(), join(dist, 'cmaps'), { recursive: true });
  return relative(root, cmapFolder()).replaceAll(sep, '/');
}

/** Returns the lines that the script printed. */
export function runScript(...words: readonly string[]): string[] {
  const { status, stdout } = spawnSync(process.execPath, words, {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`${words[0]} ended with ${status}\n${stdout}`);
  return stdout.split(/\r?\n/).filter(Boolean);
}

/** Replaces the folder `dist`. Returns the files that were bundled. */
export async function bundleCode(dist: string): Promise<string[]> {
  rmSync(dist, { recursive: true, force: true });
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: {
      main: 'packages/cli/src/entry.ts',
      child: 'packages/engine/src/child/child.ts',
      'inspect-child': 'packages/engine/src/evaluator/inspect-child.ts',
      'pdf-worker': 'packages/documents/src/pdf/pdf-worker.ts',
      'shard-worker': 'packages/engine/src/shards/shard-worker.ts',
      'trial-child': 'packages/training/src/trials/trial-child.ts',
      ...Object.fromEntries(libraries.map((name) => [name, `library:${name}`])),
    },
    outdir: dist,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    conditions: ['murmuration-source'],
    external: [...nativePackages, ...replaceablePackages],
    // Bundled CommonJS packages require Node's own modules.
    banner: {
      js: "import { createRequire as createBundleRequire } from 'node:module'; const require = createBundleRequire(import.meta.url);",
    },
    plugins: [publicIndexes, requiredHttp, emscripten],
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    logLevel: 'warning',
  });
  writeLauncher(dist);
  copyTrainer(dist);
  for (const name of wasmCodecs) cpSync(codecFile(name), join(dist, `${name}.wasm`));
  const cmaps = copyCmaps(dist);
  const pageFiles = runScript('scripts/build-page.mjs', join(dist, 'browser'), '--list');
  return [...Object.keys(metafile.inputs), cmaps, ...pageFiles];
}
