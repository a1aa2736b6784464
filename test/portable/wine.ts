/** A Wine prefix of its own, with workarounds for the faults of Wine 8. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Wine reports a file's last write as its birth, so a data directory would count as a copy at each start. */
const withoutBirth = `const fs = require('node:fs');
const { statSync } = fs;
fs.statSync = (...given) => {
  const stats = statSync(...given);
  return stats?.birthtimeNs ? Object.assign(stats, { birthtimeNs: 0n, birthtimeMs: 0n }) : stats;
};
require('node:module').syncBuiltinESMExports();`;

/** Wine's VirtualAlloc2 cannot split a reservation, and V8 aborts. Without that function, V8 does as on older Windows. */
function hideVirtualAlloc2(prefix: string): void {
  const file = join(prefix, 'drive_c/windows/system32/kernelbase.dll');
  const library = readFileSync(file, 'latin1')
    .replaceAll('\0VirtualAlloc2\0', '\0VirtualAlloc1\0')
    // With its mark, Wine would load the system's copy.
    .replace('Wine builtin DLL', 'Wine patched DLL');
  writeFileSync(file, library, 'latin1');
}

const dosPathOf = (path: string) => `Z:${path.replaceAll('/', '\\')}`;

export function startWine(home: string, temporary: string, browser: string) {
  const prefix = join(home, 'wine');
  // Windows programs get their PATH from the registry.
  const env = { PATH: '/usr/bin:/bin', HOME: home, LC_ALL: 'C.UTF-8', WINEPREFIX: prefix, WINEDEBUG: '-all' };
  const options = {
    env: { ...env, WINEDEBUG: 'fixme-all', WINEDLLOVERRIDES: 'mscoree,mshtml=' },
    stdio: 'ignore',
  } as const;
  function wine(...words: string[]) {
    // Wine's services would keep a pipe open.
    const log = join(home, 'wine.log');
    const stderr = openSync(log, 'w');
    const { status, error } = spawnSync('wine', words, { ...options, stdio: ['ignore', 'ignore', stderr] });
    closeSync(stderr);
    assert.equal(status, 0, `wine ${words.join(' ')}: ${error ?? readFileSync(log, 'utf8')}`);
  }
  wine('winecfg', '-v', 'win10');
  for (const name of ['TEMP', 'TMP'])
    wine('reg', 'add', 'HKCU\\Environment', '/v', name, '/d', dosPathOf(temporary), '/f');
  wine('reg', 'add', 'HKCU\\Software\\Wine\\WineBrowser', '/v', 'Browsers', '/d', `"${browser}"`, '/f');
  // Running programs have the library mapped.
  spawnSync('wineserver', ['-w'], options);
  hideVirtualAlloc2(prefix);
  // Wine would reset the user's profile at each boot.
  const profile = `process.env.USERPROFILE = ${JSON.stringify(dosPathOf(home))};`;
  writeFileSync(join(prefix, 'drive_c/preload.cjs'), profile + withoutBirth);
  return {
    env: {
      ...env,
      // onnxruntime makes Wine start a desktop, which can inherit the engine's output and block the peer's stop.
      WINEDLLOVERRIDES: 'mscoree,mshtml,explorer.exe=;kernelbase=n',
      NODE_OPTIONS: '--require C:/preload.cjs',
    },
    killAll: () => void spawnSync('wineserver', ['-k'], options),
  };
}
