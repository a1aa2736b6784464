import { FactError } from '@murmuration/base/start';
import { exitCodes } from '@murmuration/system/command';
import { type Command, CommanderError } from 'commander';
import { useCompileCache } from './compile-cache.ts';

/** Whoever reads our output (`murmur log | head`) has seen enough; Windows says so by `EOF`. */
function endWithReader(error: NodeJS.ErrnoException): void {
  // A terminal has closed, and its SIGHUP follows.
  if (process.stdout.isTTY) return;
  if (error.code !== 'EPIPE' && error.code !== 'EOF') throw error;
  process.exit(exitCodes.success);
}

/** A file or folder that may not be written, a full disk and the like: the message says which and why. */
const isOfSystem = (error: unknown): error is NodeJS.ErrnoException =>
  error instanceof Error && 'syscall' in error && 'code' in error;

/** Loads only what is asked for: without arguments that is little, so that the answer comes at once. */
async function run(argv: readonly string[], onCommand: (command: Command) => void): Promise<void> {
  if (argv.length === 0) {
    const { tellOverview } = await import('./overview/tell-overview.ts');
    tellOverview();
    return;
  }
  useCompileCache();
  const { createProgram, refuseBeginning } = await import('./program.ts');
  const program = await createProgram(argv);
  refuseBeginning(program, argv);
  let stopWaiting: (() => void) | undefined;
  program.hook('preAction', async (_, command) => {
    onCommand(command);
    stopWaiting = (await import('./wait-for-files.ts')).waitForFiles();
  });
  await program.parseAsync(argv, { from: 'user' }).finally(() => stopWaiting?.());
}

/** Runs the command line; resolves with the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  process.stdout.on('error', endWithReader);
  let command: Command | undefined;
  try {
    await run(argv, (running) => {
      command = running;
    });
    return Number(process.exitCode ?? exitCodes.success);
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.success : exitCodes.usage;
    const { printError } = await import('./print-error.ts');
    const { systemErrorInWords, withRemedy } = await import('./words/remedy.ts');
    if (error instanceof FactError) {
      printError(`murmur: ${withRemedy(error, command)}`, Object.values(error.facts));
      const isUsage = error.code === 'bad-option';
      return Number(process.exitCode ?? (isUsage ? exitCodes.usage : exitCodes.failure));
    }
    if (isOfSystem(error)) {
      printError(`murmur: ${systemErrorInWords(error)}`, [error.path]);
      return exitCodes.failure;
    }
    console.error(error);
    return exitCodes.internal;
  }
}
