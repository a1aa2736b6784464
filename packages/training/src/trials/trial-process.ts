/** The parent's side of trial-child.ts. */
import { fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { second } from '@murmuration/base';
import { type GraphicsCard, startWatchdog } from '@murmuration/system';
import { cardsTimeoutMs, trialTimeoutMs } from '../defaults.ts';
import { childSettings } from '../runtime/child-options.ts';
import type { AcceleratorName, DeviceChoice, TrialFailure } from '../runtime/devices.ts';

/** What the child does. */
export type TrialOrder =
  | { readonly kind: 'cards' }
  | { readonly kind: 'products'; readonly device: AcceleratorName; readonly size: number }
  | {
      readonly kind: 'step';
      readonly device: Pick<DeviceChoice, 'name' | 'adapter'>;
      readonly folder: string;
    };

/** Device files of graphics processors on Linux: the kernel's renderers, Nvidia's, those of WSL. */
const graphicsPaths = ['/dev/dri', '/dev/nvidia0', '/dev/dxg'];

/** A Vulkan driver that the environment names counts, too. */
export const hasGraphics = (): boolean =>
  process.platform !== 'linux' || [...graphicsPaths, process.env.VK_DRIVER_FILES ?? ''].some(existsSync);

/** Only Linux shows it without loading CUDA. The device files may appear only at the first use. */
export const mayHaveNvidia = (): boolean =>
  process.platform !== 'linux' ||
  Boolean(process.env.CUDA_VISIBLE_DEVICES) ||
  ['/dev/nvidiactl', '/proc/driver/nvidia', '/dev/dxg'].some(existsSync);

/** Never rejects. */
export function runTrial<Result>(
  order: TrialOrder,
  timeoutMs: number = trialTimeoutMs,
): Promise<Result | TrialFailure> {
  const entry = new URL(
    import.meta.url.endsWith('.ts') ? './trial-child.ts' : './trial-child.js',
    import.meta.url,
  );
  return new Promise<Result | TrialFailure>((resolve) => {
    const child = fork(fileURLToPath(entry), [JSON.stringify(order)], {
      ...childSettings(),
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const kill = (): void => void child.kill('SIGKILL');
    const timer = startWatchdog(timeoutMs, () => {
      kill();
      resolve({
        kind: 'failed',
        reason: `the device test timed out after ${Math.round(timeoutMs / second)} s: close busy programs, or update the GPU driver`,
      });
    });
    process.once('exit', kill);
    child.once('message', (result) => resolve(result as Result));
    child.once('error', ({ message }) => resolve({ kind: 'failed', reason: message }));
    child.once('close', (code, signal) => {
      timer.stop();
      process.off('exit', kill);
      resolve({ kind: 'failed', reason: `the device test exited (${signal ?? `exit code ${code}`})` });
    });
  }).catch(({ message }: Error) => ({ kind: 'failed', reason: message }));
}

/** The machine's GPUs, discrete ones first; none if their drivers do not answer in time. */
export async function findCards(timeoutMs: number = cardsTimeoutMs): Promise<readonly GraphicsCard[]> {
  const cards = hasGraphics() ? await runTrial<GraphicsCard[]>({ kind: 'cards' }, timeoutMs) : [];
  return Array.isArray(cards) ? cards : [];
}
