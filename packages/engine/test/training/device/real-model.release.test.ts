/** A real model on WebGPU's software driver, whose allocations counting-driver.c counts. It says nothing about speed. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { downloadModel } from '@murmuration/models/hub';
import { childOptions } from '@murmuration/training';
import { bounded } from '../../../../../test/bounded.ts';
import { swiftshader, swiftshaderFolder } from '../../../../../test/swiftshader.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';

/** The peak of the same step with release 0.8.0, which held float32 weights on the device and replayed on the CPU. */
const float32Bytes = 634_842_160;
/** The driver takes minutes of processor time. */
const timeout = 4 * bounded.timeout;

const run = promisify(execFile);
const here = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

/** Returns the driver's manifest. */
async function buildCountingDriver(folder: string): Promise<string> {
  const [library, manifest] = [join(folder, 'driver.so'), join(folder, 'driver.json')];
  const paths = [`-DDRIVER="${swiftshaderFolder}/libvk_swiftshader.so"`, `-DPEAK="${folder}/peak"`];
  await run('cc', ['-shared', '-fPIC', '-o', library, ...paths, here('counting-driver.c')]);
  const driver = { library_path: library, api_version: '1.0.5' };
  writeFileSync(manifest, JSON.stringify({ file_format_version: '1.0.0', ICD: driver }));
  return manifest;
}

const vectorIn = (path: string): Float32Array => new Float32Array(new Uint8Array(readFileSync(path)).buffer);
const normOf = (values: Float32Array): number =>
  Math.sqrt(values.reduce((sum, value) => sum + value ** 2, 0));

test("A LoRA step of SmolLM2-135M with replay on WebGPU gives the CPU's gradient in half the memory of float32", {
  skip: swiftshader ? false : 'no SwiftShader here: node scripts/swiftshader.ts fetches it',
  timeout,
}, async (t) => {
  const model = await downloadModel({ repository: 'HuggingFaceTB/SmolLM2-135M-Instruct' });
  const folders = { cpu: temporaryFolder(t), webgpu: temporaryFolder(t) };
  const env = { ...process.env, ...swiftshader, VK_DRIVER_FILES: await buildCountingDriver(folders.webgpu) };
  for (const [device, folder] of Object.entries(folders)) {
    const words = [...childOptions(process.execArgv), here('real-step.ts'), model, folder, device];
    await run(process.execPath, words, { env, signal: t.signal, killSignal: 'SIGKILL' });
  }
  const peak = Number(readFileSync(join(folders.webgpu, 'peak'), 'utf8'));
  t.diagnostic(`${peak} bytes on the device`);
  for (const part of ['data', 'replay']) {
    const [expected, found] = [vectorIn(join(folders.cpu, part)), vectorIn(join(folders.webgpu, part))];
    const error = normOf(found.map((value, at) => value - (expected[at] as number))) / normOf(expected);
    t.diagnostic(`the gradient of ${part} differs by ${error}`);
    assert.ok(error < 1e-3);
  }
  for (const { onCpu, onDevice } of JSON.parse(readFileSync(join(folders.webgpu, 'operators'), 'utf8'))) {
    t.diagnostic(`on the CPU: ${onCpu}`);
    assert.match(onDevice.join(), /Gemm/);
    assert.doesNotMatch(onCpu.join(), /MatMul|Gemm|Einsum|Attention|Dequantize/);
  }
  assert.ok(peak > readFileSync(join(folders.webgpu, 'frozen')).length && peak <= float32Bytes / 2);
});
