/**
 * Runs every TypeScript example in the packages' READMEs and under docs/, each as its own module in an empty folder.
 * An incomplete example is fenced as `ts sketch` and skipped. Arguments select the pages whose paths contain them.
 *
 *     node scripts/run-examples.ts [docs/reference/library.md …]
 */
import './no-public-dht.ts';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';

/** It only ends a hang. */
const timeoutMs = 5 * 60_000;
const root = dirname(dirname(fileURLToPath(import.meta.url)));
/** Inside `node_modules`, so that packages are found and git ignores what an example leaves. */
const cache = join(root, 'node_modules', '.cache');
mkdirSync(cache, { recursive: true });
// Each example would otherwise strip and compile the same modules.
process.env.NODE_COMPILE_CACHE ??= join(cache, 'murmuration', 'compiled');

/** The pages that may contain examples, relative to the root. */
function pages(): string[] {
  const readmes = readdirSync(join(root, 'packages'))
    .filter((name) => !name.endsWith('.md'))
    .map((name) => join('packages', name, 'README.md'));
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => join('docs', path));
  return [...readmes, ...docs.sort()];
}

/** The docs import the installed package, `murmuration-peer/run`. In a clone that module is `@murmuration/run`. */
const withWorkspaceImports = (code: string): string =>
  code.replaceAll("from 'murmuration-peer/", "from '@murmuration/");

/** What an example says when it fails, or undefined. */
function failureOf(code: string): string | undefined {
  const folder = mkdtempSync(join(cache, 'example-'));
  try {
    const { status, stderr, error } = spawnSync(
      process.execPath,
      [
        '--conditions=murmuration-source',
        '--disable-warning=ExperimentalWarning',
        '--input-type=module-typescript',
      ],
      { cwd: folder, input: code, encoding: 'utf8', timeout: timeoutMs },
    );
    return status === 0 ? undefined : (error?.message ?? stderr);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const filters = process.argv.slice(2);
const isSelected = (page: string): boolean =>
  filters.length === 0 || filters.some((filter) => page.includes(normalize(filter)));

let examples = 0;
let failures = 0;
for (const page of pages().filter(isSelected)) {
  const text = readFileSync(join(root, page), 'utf8');
  for (const [, code = ''] of text.matchAll(/^```ts\n(.*?)^```$/gms)) {
    examples++;
    const failure = failureOf(withWorkspaceImports(code));
    if (failure === undefined) continue;
    failures++;
    console.error(`${page}: the example that begins with\n${code.split('\n')[0]}\n${failure}`);
  }
}
console.log(`${examples - failures} of ${examples} examples run`);
process.exitCode = examples > 0 && failures === 0 ? 0 : 1;
