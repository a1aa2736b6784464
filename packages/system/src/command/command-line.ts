import { delimiter, join, relative, sep } from 'node:path';
import { hasLauncher, portableFolder } from '../files/portable-folder.ts';
import { isBundled } from './entry-file.ts';

/** A portable archive need not be on the PATH. PowerShell runs a quoted path only after `&`. */
function installedProgram(): string {
  const folder = portableFolder();
  if (!folder || process.env.PATH?.split(delimiter).some((each) => each && hasLauncher(each)))
    return 'murmur';
  const launcher = join(folder, 'murmur');
  const path = launcher.startsWith(process.cwd() + sep) ? `.${sep}${relative('.', launcher)}` : launcher;
  if (process.platform !== 'win32') return quoted(path);
  return /^[\p{L}\p{N}_:.\\-]+$/u.test(path) ? path : `& ${quoted(path)}`;
}

/** Inside a clone npm starts murmur; elsewhere it is a command. */
function program(script: string | undefined): string {
  const isByNpm = script === 'murmur' || (script === 'demo' && !isBundled);
  return isByNpm ? `npm run murmur ${quoted('--')}` : installedProgram();
}

/** Double quotes suit both cmd.exe and PowerShell. Where no spelling does, PowerShell wins, as the default shell. */
function quotedOnWindows(word: string): string {
  if (/^[\p{L}\p{N}_%+=:./-]+$/u.test(word) && word !== '--') return word;
  // A folder's last backslash would escape the quote.
  const text = word.replace(/\\$/, '/');
  const isExpanded = /[`“”„]|\$[^\\/ ]/.test(text);
  return isExpanded ? `'${text.replace(/['‘’‚‛]/g, '$&$&')}'` : `"${text.replaceAll('"', '""')}"`;
}

/** One word for the shells of a system. */
export function quoted(word: string, platform: string = process.platform): string {
  if (platform === 'win32') return quotedOnWindows(word);
  return /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** A command of murmur to copy into the shell that started this process. */
export const commandLine = (
  words: readonly string[],
  script: string | undefined = process.env.npm_lifecycle_event,
): string => [program(script), ...words.map((word) => quoted(word))].join(' ');
