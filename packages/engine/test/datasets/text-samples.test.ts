import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createSetting, genesis } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { startEngineHere } from '../setting.ts';

test('an engine trains on a text shorter than its context, and has no validation loss', async (t) => {
  const path = join(temporaryFolder(t), 'short.txt');
  writeFileSync(path, 'hello');
  const engine = await startEngineHere(t, createSetting(), { data: [path] });
  await engine.open(genesis);
  const before = await engine.evaluate({ part: 'all', parameters: 'local' });
  await engine.train({ steps: 10, round: 1 });
  assert.ok((await engine.evaluate({ part: 'all', parameters: 'local' })).loss < before.loss);
  await assert.rejects(engine.evaluate(), {
    code: 'too-little-text',
    message: /too small for a validation split/,
  });
});
