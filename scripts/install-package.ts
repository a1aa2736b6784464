/** Packs this checkout and installs the package as a user does: elsewhere, with the machine's own Node and npm. */
import './no-public-dht.ts';
import { execSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The environment of a shell outside the checkout: nothing of the npm that runs us, no Node that it brought along. */
export function outsideEnvironment(): NodeJS.ProcessEnv {
  const entries = Object.entries(process.env).filter(
    ([name]) => !/^(npm_|INIT_CWD$|NODE$|PATH$)/i.test(name),
  );
  const path = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((folder) => !/node_modules[\\/]|node-gyp-bin/.test(`${folder}/`));
  return { ...Object.fromEntries(entries), PATH: path.join(delimiter) };
}

/** By a shell, since npm is a batch file on Windows. */
const npm = (args: readonly string[], cwd: string): string =>
  execSync(['npm', ...args.map((arg) => `"${arg}"`)].join(' '), {
    cwd,
    env: outsideEnvironment(),
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });

/** Returns the path of the package's archive in `folder`. */
export function packInto(folder: string, checkout: string = root): string {
  mkdirSync(folder, { recursive: true });
  const name =
    npm(['pack', '--silent', '--pack-destination', folder], checkout).trim().split('\n').at(-1) ?? '';
  return join(folder, name);
}

/** `npm install -g` below `folder`, with `cache`; returns the path of `murmur`. */
export function installInto(folder: string, archive: string, cache: string): string {
  mkdirSync(folder, { recursive: true });
  npm(['install', '-g', '--loglevel', 'error', '--prefix', folder, '--cache', cache, archive], folder);
  return join(folder, process.platform === 'win32' ? 'murmur.cmd' : 'bin/murmur');
}
