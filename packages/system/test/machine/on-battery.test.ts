import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { isDischarging } from '../../src/machine/systems/linux.ts';

test('isDischarging follows the machine and not its mouse', (t) => {
  const folder = temporaryFolder(t);
  const write = (device: string, files: Readonly<Record<string, string>>): void => {
    mkdirSync(join(folder, device), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, device, name), `${text}\n`);
  };
  assert.equal(isDischarging(join(folder, 'none')), false);
  assert.equal(isDischarging(folder), false, 'a server has none');
  write('hidpp_battery_0', { type: 'Battery', scope: 'Device', status: 'Discharging' });
  assert.equal(isDischarging(folder), false);
  write('BAT0', { type: 'Battery', status: 'Discharging' });
  write('AC', { type: 'Mains', online: '0' });
  assert.equal(isDischarging(folder), true);
  write('AC', { type: 'Mains', online: '1' });
  assert.equal(isDischarging(folder), false, 'a weak supply, which the battery helps');
});
