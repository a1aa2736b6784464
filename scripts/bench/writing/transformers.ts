import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type Checkpoint, saveFolder } from '@murmuration/checkpoints';
import { torchPython } from '../../../test/torch-python.ts';
import type { Started, Task } from './side.ts';

const script = fileURLToPath(new URL('./generate.py', import.meta.url));

/** Exports the checkpoint to `folder` and lets `transformers` generate from it in float32. */
export async function startTransformers(
  checkpoint: Checkpoint,
  folder: string,
  task: Task,
): Promise<Started> {
  await saveFolder(folder, checkpoint);
  const python = torchPython.skip ? 'python3' : torchPython.path;
  const child = spawn(python, [script], { stdio: ['pipe', 'pipe', 'ignore'] });
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  async function ask(request: object): Promise<string | undefined> {
    child.stdin.write(`${JSON.stringify(request)}\n`);
    return (await lines.next()).value;
  }
  if ((await ask({ folder, ...task })) === undefined)
    return { skip: torchPython.skip || 'it cannot load the model' };
  return {
    turn: async () => Number(await ask({})),
    async close() {
      child.kill();
    },
  };
}
