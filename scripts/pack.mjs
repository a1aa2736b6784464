/**
 * npm runs this whenever it may need what the package holds: at `npm install` in a clone, at `npm pack`, and when it
 * installs from a git address. Only the last two pack, and only they need the bundle. Written for the Node that npm
 * runs on, which may be an old one.
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

// @reads package.json
const root = fileURLToPath(new URL('..', import.meta.url));
/** Whatever flags the user gave npm, our own calls mean the folder that they run in. */
const env = { ...process.env, npm_config_global: 'false', npm_config_install_links: 'false' };
const isPacking = ![undefined, 'null'].includes(process.env.npm_package_resolved);
/** For a git address npm first runs `npm install` in a clone of its own, then packs that clone. */
const isFirstOfTwo = process.env._PACOTE_NO_PREPARE_ !== undefined;
const isGlobalFromGit = process.env.npm_config_global === 'true' && /[\\/]_cacache[\\/]tmp[\\/]/.test(root);

if (isPacking && !isFirstOfTwo) {
  const place = isGlobalFromGit ? clearGlobalPlace() : undefined;
  if (!existsSync(join(root, 'node_modules/esbuild'))) npm(['install', '--include=dev', '--no-progress']);
  npm(['run', '--silent', 'bundle']);
  if (place !== undefined) installDependencies(place);
}

function npm(args, cwd = root) {
  const { status, error } = spawnSync('npm', args, {
    cwd,
    env,
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (status === 0) return;
  console.error(`npm ${args.join(' ')}: ${error?.message ?? `ended with ${status}`}`);
  process.exit(1);
}

/**
 * `npm install -g git+…` also makes the first of its two steps global: that replaces the folder into which npm is
 * unpacking our dependencies by a link to its clone, which it deletes at the end (npm/cli issues 4148 and 9406). So
 * clear the place, and fill it again below.
 */
function clearGlobalPlace() {
  const modules = process.platform === 'win32' ? 'node_modules' : 'lib/node_modules';
  const place = join(process.env.npm_config_prefix, modules, process.env.npm_package_name);
  if (lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(place);
  rmSync(join(root, 'node_modules'), { recursive: true, force: true });
  return place;
}

function installDependencies(place) {
  const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-install-'));
  try {
    writeFileSync(join(scratch, 'package.json'), JSON.stringify({ dependencies, optionalDependencies }));
    npm(['install', '--ignore-scripts', '--no-progress', '--prefer-offline'], scratch);
    mkdirSync(place, { recursive: true });
    rmSync(join(place, 'node_modules'), { recursive: true, force: true });
    cpSync(join(scratch, 'node_modules'), join(place, 'node_modules'), {
      recursive: true,
      verbatimSymlinks: true,
    });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
