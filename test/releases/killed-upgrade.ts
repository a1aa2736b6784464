/** Upgrades a directory, and excludes what it skipped of some data. The process is killed after so many writes. */
import { openStore } from '@murmuration/store';
import { savedConfig } from '../../packages/peer/src/peer-config.ts';
import { excludeSkipped } from '../../packages/peer/src/upgrade/skipped-files.ts';
import { upgrade } from '../../packages/peer/src/upgrade/upgrade.ts';

const [directory, data, writes] = process.argv.slice(2);
const store = openStore({ directory });
let left = Number(writes);
for (const name of ['putRetention', 'putSetting', 'raiseFormat', 'atomically']) {
  const write = store[name];
  store[name] = (...values) => {
    write(...values);
    if (--left === 0) process.kill(process.pid, 'SIGKILL');
  };
}
upgrade(store);
await excludeSkipped(store, { ...savedConfig(store), data: [data] }, false, {});
