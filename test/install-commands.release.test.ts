/** The manual's install commands as they are written, with npm 11 and 12, and install scripts allowed or blocked. */
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { createUserWithPackage } from './installed/installation.ts';
import { copyRepository } from './installed/repository.ts';
import { commandsIn, createUser, type User } from './installed/user.ts';
import { assertLockedVersions } from './installed/versions.ts';
import { isExploring } from './seed.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';

const scratch = mkdtempSync(join(tmpdir(), 'murmuration-install-commands-'));
after(() => rmSync(scratch, { recursive: true, force: true }));
const repository = join(scratch, 'repository');
const model = join(scratch, 'model');

const [install = '', withoutInstalling = '', ...build] = commandsIn('docs/install.md', 'Install');
const [cuda = ''] = commandsIn('docs/guides/gpus-and-clusters.md', 'CUDA');
const tarball = basename(install.split(' ').at(-1) ?? '');
const version = /\d+\.\d+\.\d+(-dev)?/.exec(tarball)?.[0];

/** npm 11 runs install scripts by default, and npm 12 blocks them. */
const policies: Readonly<Record<string, Readonly<Record<string, NodeJS.ProcessEnv>>>> = {
  11: { allowed: {}, blocked: { npm_config_ignore_scripts: 'true' } },
  12: { allowed: { npm_config_dangerously_allow_all_scripts: 'true' }, blocked: {} },
};
/** `npm run test:explore` takes the newest of each instead. */
const pinned: Readonly<Record<string, string>> = { 11: '11.21.3', 12: '12.2.3' };
const skip =
  process.platform !== 'linux' || process.arch !== 'x64' ? 'the CUDA recipe is for Linux x64' : false;

async function assertWorks(user: User, murmur: string, folder?: string): Promise<void> {
  assert.equal((await user.type(`${murmur} --version`, folder)).trim(), version);
  assert.match(await user.type(`${murmur} generate --model ${model} --prompt The --bytes 2`, folder), /^The/);
  assert.deepEqual(user.downloads, []);
}

describe('the install commands', { skip }, () => {
  let packed: string;
  before(async () => {
    await writeTinyChatModel(model, 'The mill is old.');
    copyRepository(repository);
    packed = (await createUserWithPackage(scratch)).tarball;
  });

  for (const [npm, scripts] of Object.entries(policies))
    describe(`with npm ${npm}`, () => {
      const programs = join(scratch, `npm-${npm}/node_modules/.bin`);

      /** A user with this npm, and a cache of npx that is empty. Each installation takes half a GB. */
      async function userWith(t: TestContext, env: NodeJS.ProcessEnv = {}): Promise<User> {
        const home = mkdtempSync(join(scratch, 'user-'));
        t.after(() => rmSync(home, { recursive: true, force: true }));
        const cache = join(scratch, 'cache');
        rmSync(join(cache, '_npx'), { recursive: true, force: true });
        return createUser(
          home,
          { npm_config_cache: cache, npm_config_prefer_offline: 'true', ...env },
          programs,
        );
      }

      before(async () => {
        const user = await createUser(join(scratch, `npm-${npm}`));
        await user.type(`npm install --prefix . npm@${isExploring ? npm : pinned[npm]}`);
        symlinkSync(process.execPath, join(programs, 'node'));
      });

      for (const [policy, env] of Object.entries(scripts)) {
        test(`npm ${npm}, scripts ${policy}: a clone builds the tarball`, async (t) => {
          const user = await userWith(t, env);
          await user.type(build.join(' && ').replace('<this repository>', repository));
          const [built = ''] = globSync(join(user.home, '*', tarball));
          const list = async (file: string): Promise<string[]> =>
            (await user.type(`tar -tzf ${file}`)).split('\n').sort();
          assert.deepEqual(await list(built), await list(packed));
        });

        test(`npm ${npm}, scripts ${policy}: the tarball installs, and the download for CUDA starts`, async (t) => {
          const user = await userWith(t, env);
          assert.match(await user.type('npm --version'), new RegExp(`^${npm}\\.`));
          cpSync(packed, join(user.home, tarball));
          assert.match(await user.type(`${withoutInstalling} --help`), /^Usage: murmur demo/);
          await user.type(install);
          assertLockedVersions(user.installed);
          await assertWorks(user, 'murmur');

          const project = join(user.home, 'project');
          mkdirSync(project);
          writeFileSync(join(project, 'package.json'), '{}');
          await user.type(`npm install ../${tarball}`, project);
          assertLockedVersions(project, join(project, 'node_modules/murmuration-peer'));
          await assertWorks(user, 'node_modules/.bin/murmur', project);

          await assert.rejects(user.type(cuda), /refused connecting/);
          assert.deepEqual(user.downloads, ['api.nuget.org:443']);
        });
      }

      if (npm === '12')
        test("npm 12's advice to allow scripts by name starts the download for CUDA, unless it is skipped", async (t) => {
          const user = await userWith(t);
          const advised = `npm install -g --allow-scripts=murmuration-peer,onnxruntime-node ${packed}`;
          await user.type(`ONNXRUNTIME_NODE_INSTALL=skip ${advised}`);
          await assertWorks(user, 'murmur');
          await assert.rejects((await userWith(t)).type(advised), /refused connecting/);
        });

      if (npm === '11')
        test('a git address installs, as the README of 0.5.0 has it', async (t) => {
          const user = await userWith(t);
          await user.type(`npm install -g --loglevel=error git+file://${repository}`);
          assertLockedVersions(user.installed);
          await assertWorks(user, 'murmur');
        });
    });
});
