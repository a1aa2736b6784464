import { spawn } from 'node:child_process';

/**
 * Starts a program that prevents sleep while its command runs. The command is `cat`, which ends with its input: when
 * the returned function is called, or when this process ends, also by SIGKILL.
 */
export function startInhibitor(program: string, options: readonly string[]): () => void {
  const child = spawn(program, [...options, 'cat'], { stdio: ['pipe', 'ignore', 'ignore'] });
  // Containers and many servers lack the program, and do not sleep.
  child.on('error', () => undefined).unref();
  return () => void child.stdin?.destroy();
}
