/**
 * `npm run release -- VERSION`: see docs/internals/releasing.md. Everything is built and tested in a temporary worktree. The branch, the
 * tag and `release/` change only after all has been built, and the release suite has passed.
 */
import { execFileSync, execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sbomOf } from './sbom.ts';
import { setVersion } from './set-version.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const [version = '', ...more] = process.argv.slice(2);
const tag = `v${version}`;
const target = join(root, 'release', version);
const unreleased = `## ${version} (unreleased)\n`;
const toolCache = 'node_modules/.cache';

const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();

function refusal(): string | undefined {
  if (!/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(version) || more.length > 0)
    return 'Expected one version, as in `npm run release -- 1.2.3`.';
  const current: string = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
  if (version.localeCompare(current.replace(/-dev$/, ''), 'en', { numeric: true }) < 0)
    return `${version} is lower than the current version, ${current}. Choose a higher one.`;
  if (git(root, 'tag', '--list', tag) !== '') return `The tag ${tag} exists. Choose a higher version.`;
  const changes = git(root, 'status', '--porcelain', '--untracked-files=normal');
  if (changes !== '') return `The working tree has uncommitted changes. Commit or stash them:\n${changes}`;
  const [, after = ''] = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(unreleased);
  if (after.split(/^## /m)[0]?.trim() === '')
    return `CHANGELOG.md has no entry for ${version}. Write one under the heading "${unreleased.trim()}".`;
  if (existsSync(target)) return `${target} exists. Move it away.`;
  return undefined;
}

function commitVersion(source: string): string {
  setVersion(source, version);
  const changelog = join(source, 'CHANGELOG.md');
  const released = `## ${version} (${new Date().toISOString().slice(0, 10)})\n`;
  writeFileSync(changelog, readFileSync(changelog, 'utf8').replace(unreleased, released));
  git(source, 'commit', '--all', '--message', `chore(release): ${version}`);
  return git(source, 'rev-parse', 'HEAD');
}

function run(source: string, lines: readonly string[]): void {
  for (const line of lines) execSync(line, { cwd: source, stdio: 'inherit' });
}

/** With the Pythons, models and programs that this checkout has fetched for its tests. */
function runReleaseSuite(source: string): void {
  const [tools, link] = [join(root, toolCache), join(source, toolCache)];
  rmSync(link, { recursive: true, force: true });
  mkdirSync(tools, { recursive: true });
  symlinkSync(tools, link);
  run(source, ['npm run test:release -- --strict']);
}

function buildPackages(source: string, into: string): void {
  mkdirSync(into);
  run(source, [
    `python3 -m pip wheel --quiet --no-deps --wheel-dir "${into}" ./packages/trainer/python`,
    'npm ci --include=dev --ignore-scripts --no-progress',
    'npm run --silent bundle',
    `npm pack --silent --ignore-scripts --pack-destination "${into}"`,
  ]);
  writeFileSync(
    join(into, `murmuration-peer-${version}.cdx.json`),
    `${JSON.stringify(sbomOf(source), null, 2)}\n`,
  );
}

function buildArchivesAndChecksums(source: string, into: string): void {
  run(source, [`npm run --silent portable -- "${join(into, `murmuration-peer-${version}.tgz`)}"`]);
  const hashOf = (name: string): string =>
    createHash('sha256')
      .update(readFileSync(join(into, name)))
      .digest('hex');
  const sums = readdirSync(into).map((name) => `${hashOf(name)}  ${name}\n`);
  writeFileSync(join(into, 'SHA256SUMS'), sums.join(''));
}

/** The branch moves last, since the steps before can be undone. */
function adopt(commit: string, files: string): void {
  git(root, 'tag', '--annotate', '--message', `Murmuration ${version}`, tag, commit);
  try {
    cpSync(files, target, { recursive: true });
    git(root, 'merge', '--ff-only', commit);
  } catch (error) {
    git(root, 'tag', '--delete', tag);
    rmSync(target, { recursive: true, force: true });
    throw error;
  }
}

function release(): void {
  const reason = refusal();
  if (reason !== undefined) throw new Error(reason);
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-release-'));
  const [source, files] = [join(scratch, 'source'), join(scratch, 'files')];
  try {
    git(root, 'worktree', 'add', '--detach', source);
    const commit = commitVersion(source);
    buildPackages(source, files);
    runReleaseSuite(source);
    buildArchivesAndChecksums(source, files);
    adopt(commit, files);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
    if (git(root, 'worktree', 'list').includes(basename(scratch)))
      git(root, 'worktree', 'remove', '--force', source);
  }
}

// Ctrl-C also reaches the running step, which then fails; this process must live to clean up.
process.on('SIGINT', () => undefined);
try {
  release();
  console.log(`Committed and tagged ${tag}. Nothing was pushed or published. ${target} contains:`);
  console.log(readdirSync(target).join('\n'));
} catch (error) {
  console.error(`No release was made. ${(error as Error).message}`);
  process.exitCode = 1;
}
