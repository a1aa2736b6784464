import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { torchPython } from '../../../test/torch-python.ts';

test('the slow tests of the PyTorch trainer pass', { skip: torchPython.skip }, () => {
  const { status, stdout, stderr } = spawnSync(torchPython.path, ['-m', 'pytest', '--quiet', '-m', 'slow'], {
    cwd: new URL('../python', import.meta.url),
    // These need few of the engine's runs.
    env: { ...process.env, MURMURATION_TESTS: 'sample' },
    encoding: 'utf8',
  });
  assert.equal(status, 0, `${stdout}${stderr}`);
});
