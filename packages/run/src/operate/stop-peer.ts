import { minute, second } from '@murmuration/base';
import { processUsing } from '@murmuration/store';
import { RunError } from '../errors.ts';

/** A peer saves its checkpoint first, which takes minutes for a large model. One that hangs ends itself. */
const stopWaitMs: number = 30 * minute;
const lookEveryMs: number = 0.1 * second;

/**
 * Ends the process that runs the peer of a folder, if there is one, as Ctrl-C does. Throws `RunError` `not-stopped`.
 */
export async function stopPeer(directory: string): Promise<void> {
  const pid = processUsing(directory);
  if (pid === undefined) return;
  process.kill(pid, 'SIGINT');
  const startedMs = performance.now();
  while (processUsing(directory) !== undefined) {
    if (performance.now() - startedMs > stopWaitMs)
      throw new RunError(`Process ${pid} did not stop within ${stopWaitMs / second} s.`, {
        code: 'not-stopped',
        pid,
      });
    await new Promise((resolve) => setTimeout(resolve, lookEveryMs));
  }
}
