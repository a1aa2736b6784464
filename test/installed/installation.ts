/** The package, packed and installed by the manual's command once in a test run, by the first job that needs it. */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { packInto } from '../../scripts/install-package.ts';
import { until } from '../until.ts';
import { commandsIn, createUser, type User } from './user.ts';

type Installation = Pick<User, 'downloads'> & { readonly tarball: string };

async function install(folder: string): Promise<Installation> {
  const { type, downloads } = await createUser(folder);
  const tarball = packInto(folder);
  await type(commandsIn('docs/install.md', 'Install')[0] ?? '');
  return { downloads, tarball };
}

/** Like `createUser`, but `murmur` is installed. `downloads` are those of the installation. */
export async function createUserWithPackage(
  ...[home, ...rest]: Parameters<typeof createUser>
): Promise<User & Installation> {
  const folder = join(process.env.MURMURATION_TEST_SHARED ?? home, 'installation');
  const outcome = join(folder, 'outcome.json');
  // Of several processes, only the one that creates the folder gets its path.
  if (mkdirSync(folder, { recursive: true })) {
    writeFileSync(
      `${outcome}.new`,
      JSON.stringify(await install(folder).catch(({ stack }) => ({ error: stack }))),
    );
    renameSync(`${outcome}.new`, outcome);
  }
  await until('another job has installed the package', () => existsSync(outcome), 600_000);
  const { error, ...installation } = JSON.parse(readFileSync(outcome, 'utf8'));
  if (error) throw new Error(error);
  symlinkSync(join(folder, 'global'), join(home, 'global'), 'junction');
  const user = await createUser(home, ...rest);
  return { ...user, installed: realpathSync(user.installed), ...installation };
}
