/** A machine without Node, on which a portable archive is unpacked. Linux x64 emulates the others with Wine and qemu. */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import AdmZip from 'adm-zip';
import { condaPackage } from '../../scripts/conda-package.ts';
import { homeLaunchers, systems } from '../../scripts/portable/systems.ts';
import { until } from '../until.ts';
import { startWine } from './wine.ts';

export const ownSystem = Object.keys(systems).find(
  (name) => systems[name].os === process.platform && systems[name].cpu === process.arch,
);
const waitMs = 20 * 60_000;

/** Child processes start through the same script, so the kernel needs no binfmt_misc. Debian 12's own qemu crashes. */
function emulateArm(node: string): void {
  const { bin, skip } = condaPackage('qemu-execve-aarch64');
  assert.equal(skip, false);
  renameSync(node, `${node}.arm64`);
  const qemu = `"${bin}/qemu-execve-aarch64" -cpu neoverse-n1 -L /usr/aarch64-linux-gnu`;
  const asItself = `--import "data:text/javascript,process.execPath=process.env.ARM_NODE"`;
  writeFileSync(node, `#!/bin/sh\nARM_NODE=$0 exec ${qemu} "$0.arm64" ${asItself} "$@"\n`, { mode: 0o755 });
}

export function createLaptop(system: string, archive: string, home: string) {
  const isWindows = systems[system].os === 'win32';
  const [folder, temporary] = [join(home, 'murmuration'), join(home, 'temp')];
  mkdirSync(temporary, { recursive: true });
  const opened = join(home, 'opened');
  writeFileSync(opened, '');
  for (const name of ['open', 'xdg-open'])
    writeFileSync(join(temporary, name), `#!/bin/sh\necho "$1" >> "${opened}"\n`, { mode: 0o755 });
  const wine =
    isWindows && system !== ownSystem ? startWine(home, temporary, join(temporary, 'xdg-open')) : undefined;
  const { SystemRoot } = process.env;
  const env = {
    MURMUR_RENDEZVOUS: 'off',
    ...(wine?.env ?? { USERPROFILE: home, TEMP: temporary, TMPDIR: temporary, SystemRoot }),
    HOME: home,
    PATH: isWindows ? (wine?.env.PATH ?? `${SystemRoot}\\System32`) : temporary,
  };
  const running = new Set<{ kill(): Promise<unknown> }>();
  let logs = 0;

  function unpack() {
    rmSync(folder, { recursive: true, force: true, maxRetries: 20 });
    if (isWindows) new AdmZip(archive).extractAllTo(home);
    else execFileSync('tar', ['-xzf', archive], { cwd: home });
    if (!isWindows && system !== ownSystem) emulateArm(join(folder, 'lib/node'));
  }

  /** Output goes to a file: under Wine 8, Node cannot write to a pipe. */
  function launch(command: string[], more: NodeJS.ProcessEnv = {}) {
    const [program, ...words] = wine ? ['wine', ...command] : command;
    const log = join(home, `${logs++}.log`);
    const file = openSync(log, 'a');
    const child = spawn(program, words, {
      cwd: home,
      env: { ...env, ...more },
      stdio: ['ignore', file, file],
    });
    closeSync(file);
    const exited = once(child, 'exit').finally(() => running.delete(started));
    const output = () => readFileSync(log, 'utf8');
    const started = {
      output,
      async prints(pattern: RegExp) {
        const isDecided = () => !running.has(started) || pattern.test(output());
        await until(() => `${pattern} is in\n${output()}`, isDecided, waitMs);
        return (pattern.exec(output()) ?? assert.fail(`${pattern} is not in\n${output()}`))[0];
      },
      async succeeds() {
        await until(
          () => `it exits:\n${output()}`,
          () => !running.has(started),
          waitMs,
        );
        assert.equal(child.exitCode, 0, output());
        return output();
      },
      kill() {
        if (wine) wine.killAll();
        else if (isWindows) spawnSync('taskkill', ['/F', '/T', '/PID', `${child.pid}`]);
        else child.kill('SIGKILL');
        return exited;
      },
    };
    running.add(started);
    return started;
  }

  const launcher = isWindows ? ['cmd', '/c', 'murmuration\\murmur.cmd'] : [join(folder, 'murmur')];
  unpack();
  return {
    home,
    unpack,
    start: (...words: string[]) => launch([...launcher, ...words]),
    run: (...words: string[]) => launch([...launcher, ...words]).succeeds(),
    doubleClick() {
      const name = homeLaunchers[systems[system].os];
      return isWindows
        ? launch(
            ['cmd', '/c', `murmuration\\${name}`],
            wine ? {} : { LOCALAPPDATA: join(home, 'AppData/Local') },
          )
        : launch([join(folder, name)], { DISPLAY: 'none', PATH: `${temporary}:/usr/bin:/bin` });
    },
    /** The addresses and files that the desktop was asked to show. Real Windows shows them instead. */
    opened: (): string[] => readFileSync(opened, 'utf8').split('\n').slice(0, -1),
    node(script: string, ...words: string[]) {
      writeFileSync(join(folder, 'lib/script.cjs'), script);
      return launch([
        join(folder, 'lib', isWindows ? 'node.exe' : 'node'),
        'murmuration/lib/script.cjs',
        ...words,
      ]);
    },
    async switchOff() {
      for (const started of running) await started.kill();
      wine?.killAll();
    },
  };
}
