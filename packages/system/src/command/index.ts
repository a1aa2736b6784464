/** The `murmur` command as a process: its file, signals, exit codes and errors, and how it writes numbers and command lines. */
export { commandLine, quoted } from './command-line.ts';
export { entryFile, isBundled } from './entry-file.ts';
export { badOption, CliError } from './errors.ts';
export { exitCodes } from './exit-codes.ts';
export {
  counted,
  formatBytes,
  formatCount,
  formatDuration,
  formatMoment,
  formatShare,
  lossInWords,
} from './format.ts';
export { type SignalWatch, stopOnSignals, untilInterrupted } from './signals.ts';
