/** `npm run release` in a copy of the repository. The copy's release suite is one small test, so this file does not run itself. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { strFromU8, unzipSync } from 'fflate';
import { nativePackages } from '../scripts/locked-versions.ts';
import { setVersion, versionPlaces } from '../scripts/set-version.ts';
import { findTests, suiteOf } from '../scripts/test/test-files.ts';
import { copyRepository, git } from './installed/repository.ts';
import { commandsIn, createUser } from './installed/user.ts';

const home = mkdtempSync(join(tmpdir(), 'murmuration-releasing-'));
after(() => rmSync(home, { recursive: true, force: true }));
const user = await createUser(home, { npm_config_prefer_offline: 'true' }, dirname(process.execPath));
const copy = join(home, 'copy');
copyRepository(copy);

const version = '99.0.0';
setVersion(copy, `${version}-dev`);
for (const file of findTests(copy)) if (suiteOf(file) === 'release') rmSync(join(copy, file));
const [suite, seen] = ['test/only.release.test.ts', join(home, 'seen-by-the-suite')];
const suiteWith = (options: object): string => `
  import { execSync } from 'node:child_process';
  import { writeFileSync } from 'node:fs';
  import { test } from 'node:test';
  test('records its commit and all refs', ${JSON.stringify(options)}, () =>
    writeFileSync(${JSON.stringify(seen)}, execSync('git rev-parse HEAD && git show-ref')));`;
commit(suite, suiteWith({}));

const files = join(copy, 'release', version);
const archives = ['linux-arm64.tar.gz', 'linux-x64.tar.gz', 'macos-arm64.tar.gz', 'windows-x64.zip'].map(
  (name) => `murmuration-${name}`,
);
const read = (file: string): string => readFileSync(join(copy, file), 'utf8');
const release = (words: string): Promise<string> => user.type(`npm run release -- ${words}`, copy);

function commit(file: string, text: string): void {
  writeFileSync(join(copy, file), text);
  git(copy, 'add', '--all');
  git(copy, 'commit', '--quiet', '--message', `change ${file}`);
}

async function assertRefused(words: string, reason: RegExp): Promise<{ stdout: string }> {
  const state = (): unknown => [
    ...['show-ref', 'worktree list', 'status --porcelain', 'diff'].map((line) =>
      git(copy, ...line.split(' ')),
    ),
    existsSync(files),
  ];
  const before = state();
  const refused = release(words);
  await assert.rejects(refused, reason);
  assert.deepEqual(state(), before);
  return refused.catch((error) => error);
}

test('release refuses a bad version, a missing or empty entry in the changelog, and a dirty tree', async () => {
  await assertRefused('', /Expected one version/);
  await assertRefused('v99.0.0', /Expected one version/);
  await assertRefused(`${version}-dev`, /Expected one version/);
  await assertRefused('98.10.0', /lower than the current version/);
  await assertRefused(version, /CHANGELOG.md has no entry/);
  const heading = `## ${version} (unreleased)\n\n`;
  commit('CHANGELOG.md', read('CHANGELOG.md').replace(/^(?=## )/m, heading));
  await assertRefused(version, /CHANGELOG.md has no entry/);
  commit('CHANGELOG.md', read('CHANGELOG.md').replace(heading, `${heading}- News.\n\n`));
  appendFileSync(join(copy, 'README.md'), 'More.\n');
  await assertRefused(version, /uncommitted changes/);
  git(copy, 'checkout', '--quiet', 'README.md');
});

test('release changes nothing when a step fails', async () => {
  const project = 'packages/trainer/python/pyproject.toml';
  const whole = read(project);
  commit(project, `${whole}[broken\n`);
  await assertRefused(version, /No release was made.*pip wheel/);
  commit(project, whole);
});

test('release changes nothing when the release suite fails, as it does for a skipped test', async () => {
  commit(suite, suiteWith({ skip: 'a tool is missing' }));
  const { stdout } = await assertRefused(version, /No release was made.*test:release -- --strict/);
  assert.match(stdout, /Skipped: a tool is missing/);
  commit(suite, suiteWith({}));
});

test('release tests, commits and tags the version, and builds a tarball, a wheel and portable archives with their checksums', async () => {
  const [before, refs] = [git(copy, 'rev-parse', 'HEAD'), git(copy, 'show-ref')];
  await release(version);
  assert.equal(readFileSync(seen, 'utf8'), `${git(copy, 'rev-parse', 'HEAD')}\n${refs}\n`);
  assert.equal(git(copy, 'describe'), `v${version}`);
  assert.equal(git(copy, 'rev-parse', 'HEAD~'), before);
  assert.equal(git(copy, 'status', '--porcelain'), '');
  assert.equal(git(copy, 'worktree', 'list').split('\n').length, 1);
  for (const [file, pattern] of Object.entries(versionPlaces))
    assert.deepEqual(new Set(read(file).match(pattern)), new Set([version]), file);
  assert.match(read('CHANGELOG.md'), /^## 99\.0\.0 \(\d{4}-\d\d-\d\d\)$/m);

  const [sbom, tarball, wheel] = [
    `murmuration-peer-${version}.cdx.json`,
    `murmuration-peer-${version}.tgz`,
    `murmuration_trainer-${version}-py3-none-any.whl`,
  ];
  const bytesOf = (name: string): Buffer => readFileSync(join(files, name));
  assert.deepEqual(readdirSync(files).sort(), ['SHA256SUMS', sbom, tarball, wheel, ...archives].sort());
  assert.deepEqual(
    bytesOf('SHA256SUMS').toString().trim().split('\n').sort(),
    [sbom, tarball, wheel, ...archives]
      .map((name) => `${createHash('sha256').update(bytesOf(name)).digest('hex')}  ${name}`)
      .sort(),
  );
  const listed = new Set(JSON.parse(bytesOf(sbom).toString()).components.map(({ name }) => name));
  // Bundled, bundled although declared for development, installed, and one system's binary.
  for (const name of ['libp2p', 'preact', ...nativePackages, '@img/sharp-win32-x64'])
    assert.ok(listed.has(name), name);
  for (const name of ['typescript', 'playwright-core']) assert.ok(!listed.has(name), name);
  const main = unzipSync(bytesOf(wheel))['murmuration_trainer/__main__.py'] ?? new Uint8Array();
  assert.equal(strFromU8(main), read('packages/trainer/python/murmuration_trainer/__main__.py'));

  const [install = ''] = commandsIn('docs/install.md', 'Install');
  await user.type(install.replace(/\d+\.\d+\.\d+(-dev)?/, version), files);
  assert.equal((await user.type('murmur --version')).trim(), version);
  await assertRefused(version, /The tag v99.0.0 exists/);
});

test('each portable archive has at most 100 MB, the native code of its system alone, and licenses', async () => {
  // The first bytes of ELF, Mach-O and PE files; the first two name the processor.
  const headers = [/^7f454c46.{28}b700/, /^7f454c46.{28}3e00/, /^cffaedfe0c000001/, /^4d5a/];
  for (const [at, name] of archives.entries()) {
    const [archive, into] = [join(files, name), mkdtempSync(join(home, 'unpacked-'))];
    assert.ok(statSync(archive).size <= 100e6, name);
    await user.type(
      name.endsWith('.zip') ? `python3 -m zipfile -e ${archive} .` : `tar -xzf ${archive}`,
      into,
    );
    const cwd = join(into, 'murmuration');
    const binaries = globSync(['lib/node{,.exe}', '**/*.{node,dll,dylib,so.*}'], { cwd });
    for (const file of binaries)
      assert.match(readFileSync(join(cwd, file)).toString('hex', 0, 20), headers[at], file);
    const notices = readFileSync(join(cwd, 'licenses/installed-packages.txt'), 'utf8');
    for (const needed of nativePackages) {
      assert.ok(
        binaries.some((file) => file.includes(needed)),
        `${name} lacks ${needed}`,
      );
      assert.ok(notices.includes(`=== ${needed}@`));
    }
    const index = readFileSync(join(cwd, 'licenses/README.txt'), 'utf8');
    const absent = index.match(/[\w-]+\.txt/g).filter((file) => !existsSync(join(cwd, 'licenses', file)));
    assert.deepEqual(absent, name.includes('windows') ? [] : ['visual-cpp.txt']);
  }
});
