import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const script = join(import.meta.dirname, 'with_peft.py');
const env = { ...process.env, HF_HUB_OFFLINE: '1', HF_HUB_DISABLE_PROGRESS_BARS: '1' };

/** Fine-tunes `model`, and saves it with the adapter merged in the folder `output`. */
export function mergeWithPeft(
  python: string,
  model: string,
  files: readonly string[],
  epochs: number,
  output: string,
): void {
  execFileSync(python, [script, model, `${epochs}`, output, ...files], { env, stdio: 'inherit' });
}
