/** Reads exports with `outside.py`. Each Python starts once for a test file, because its imports take seconds. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after } from 'node:test';
import { exitOf } from '../../packages/cli/test/murmur-process.ts';
import { onnxPython, torchPython } from '../torch-python.ts';
import { outsideWorld } from '../world/thread-pool.ts';

export const pythonOf = ({ exported: [path] }) => (path.endsWith('.onnx') ? onnxPython : torchPython);

function startReader(python: string) {
  const child = spawn(python, [join(import.meta.dirname, 'outside.py')]);
  return { child, exit: exitOf(child), lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
}

/** Returns a function that asserts that another program gets this loss from the export in a folder. */
export function createExportCheck() {
  const readers = new Map<string, ReturnType<typeof startReader>>();
  after(() => Promise.all(readers.values().map(({ child, exit }) => child.stdin.end() && exit)));
  return (kind, folder: string, loss: number) =>
    outsideWorld(async () => {
      const { path } = pythonOf(kind);
      const { child, exit, lines } = readers.getOrInsertComputed(path, startReader);
      child.stdin.write(`${JSON.stringify([kind.exported[1], folder])}\n`);
      const { done, value } = await lines.next();
      if (done) readers.delete(path);
      if (done) assert.fail((await exit).stderr);
      assert.ok(Math.abs(Number(value) - loss) < 1e-6 + 1e-3 * loss, `eval has ${loss}, the export ${value}`);
    });
}
