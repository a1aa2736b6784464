/** A Wine prefix of its own, with workarounds for the faults of Wine 8. */
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Wine reports a file's last write as its birth, so a data directory would count as a copy at each start. */
const withoutBirth = `const fs = require('node:fs');
const { statSync } = fs;
fs.statSync = (...given) => {
  const stats = statSync(...given);
  return stats?.birthtimeNs ? Object.assign(stats, { birthtimeNs: 0n, birthtimeMs: 0n }) : stats;
};
require('node:module').syncBuiltinESMExports();`;

const dosPathOf = (path: string) => `Z:${path.replaceAll('/', '\\')}`;

export function startWine(home: string, temporary: string, browser: string) {
  const prefix = join(home, 'wine');
  // Windows programs get their PATH from the registry.
  const env = { PATH: '/usr/bin:/bin', HOME: home, LC_ALL: 'C.UTF-8', WINEPREFIX: prefix, WINEDEBUG: '-all' };
  const options = { env: { ...env, WINEDLLOVERRIDES: 'mscoree,mshtml=' }, stdio: 'ignore' } as const;
  execFileSync('wine', ['winecfg', '-v', 'win10'], options);
  for (const name of ['TEMP', 'TMP'])
    execFileSync(
      'wine',
      ['reg', 'add', 'HKCU\\Environment', '/v', name, '/d', dosPathOf(temporary), '/f'],
      options,
    );
  execFileSync(
    'wine',
    ['reg', 'add', 'HKCU\\Software\\Wine\\WineBrowser', '/v', 'Browsers', '/d', `"${browser}"`, '/f'],
    options,
  );
  // Wine would reset the user's profile at each boot.
  const profile = `process.env.USERPROFILE = ${JSON.stringify(dosPathOf(home))};`;
  writeFileSync(join(prefix, 'drive_c/preload.cjs'), profile + withoutBirth);
  return {
    env: {
      ...env,
      // onnxruntime makes Wine start a desktop, which can inherit the engine's output and block the peer's stop.
      WINEDLLOVERRIDES: 'mscoree,mshtml,explorer.exe=',
      NODE_OPTIONS: '--require C:/preload.cjs',
    },
    killAll: () => void spawnSync('wineserver', ['-k'], options),
  };
}
