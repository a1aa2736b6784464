/** Real engine processes, on backends that compute on the CPU and advance its clock. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { genesis, peer } from '../../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { createEngine } from '../../../src/index.ts';
import { prepare } from '../replayed-steps.ts';

/** cuda multiplies matrices fastest, but webgpu has the fastest step, and no memory for replay. */
const driver = `import { InferenceSession } from '${import.meta.resolve('onnxruntime-node')}';
  const delaysMs = { products: { cpu: 4e5, cuda: 0, webgpu: 1e5 }, step: { cpu: 4e5, cuda: 1e5, webgpu: 0 } };
  const { now } = Object.getPrototypeOf(performance);
  let delayedMs = 0;
  performance.now = () => now.call(performance) + delayedMs;
  const { create } = InferenceSession;
  InferenceSession.create = async (model, { preferredOutputLocation, executionProviders: [given], ...options }) => {
    const [name, session] = [given.name ?? given, await create(model, options)];
    const run = session.run.bind(session);
    session.run = async (feeds, ...rest) => {
      if (name === 'webgpu' && feeds.teacher) throw new Error('vkAllocateMemory: VK_ERROR_OUT_OF_DEVICE_MEMORY');
      delayedMs += delaysMs[feeds.matrix ? 'products' : 'step'][name];
      return run(feeds, ...rest);
    };
    return session;
  };`;

test('Engine with auto takes the backend with the fastest step, and the next one after replay fails there', {
  skip: process.platform !== 'linux' || process.arch !== 'x64',
}, async (t) => {
  const directory = temporaryFolder(t);
  const path = join(directory, 'driver.mjs');
  writeFileSync(path, driver);
  process.execArgv.push(`--import=${pathToFileURL(path)}`);
  Object.assign(process.env, { VK_DRIVER_FILES: path, CUDA_VISIBLE_DEVICES: '0' });
  const { setting, ...files } = prepare({ trains: { kind: 'lora', rank: 2 } }, temporaryFolder(t));
  const init = {
    ...setting,
    ...files,
    self: peer(1),
    directory,
    threads: 1,
    niceness: 0,
    device: 'auto' as const,
  };
  async function start(expected: string) {
    const engine = await createEngine(init);
    t.after(() => engine.close().catch(() => undefined));
    assert.equal((await engine.open(genesis)).device.name, expected);
    return engine;
  }
  const first = await start('webgpu');
  // The first step has no replay, since the model is still the base model.
  await first.train({ steps: 1, round: 0 });
  await first.save();
  await assert.rejects(first.train({ steps: 4, round: 0 }), {
    code: 'engine-died',
    message: 'webgpu is not used: the GPU is out of memory',
  });
  const second = await start('cuda');
  assert.equal((await second.train({ steps: 4, round: 0 })).step, 5);
  // Its checkpoint would otherwise race with the removal of the folder.
  await second.close();
});
