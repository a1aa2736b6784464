/** Paths on the command line. An option or argument takes one if its placeholder says so, as in `--out <file>`. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { expandHome, expandHomeUnlessPresent } from '@murmuration/system';
import { type Argument, type Command, InvalidArgumentError, type Option } from 'commander';
import { printError } from './print-error.ts';

const pathPlaceholder = /^(directory|file|paths?|glob|model|scenario)$/;

/** Windows reads `"my notes\"`, as PowerShell 5.1 passes a completed folder, as a quote that never closes. */
function withoutStrayQuote(text: string): string {
  const isJson = /^\s*\{/.test(text);
  if (!isJson && /"\s*\S/.test(text))
    throw new InvalidArgumentError(
      'The path contains a quote, because Windows reads \\" as one. Remove the backslash at the end of the path.',
    );
  return text.replace(/"\s*$/, '');
}

export function typedPath(
  text: string,
  platform: string = process.platform,
  warn: typeof printError = printError,
): string {
  const typed = platform === 'win32' ? withoutStrayQuote(text) : text;
  const path = expandHomeUnlessPresent(typed, homedir(), platform);
  const atHome = expandHome(typed, homedir(), platform);
  if (path !== atHome)
    warn(
      `Warning: using ${resolve(path)}, not ${atHome}, because it exists in a folder named "~". ` +
        'Move it with a file manager while no peer uses it: in a shell, ~ is your whole home folder.',
      [resolve(path), atHome],
    );
  return path;
}

export const placeholderOf = (input: Option | Argument): string | undefined =>
  'flags' in input ? /[<[](\w+)/.exec(input.flags)?.[1] : input.name();

/** Puts `typedPath` before the parser of each path, in a command and all below it. */
export function readTypedPaths(command: Command): void {
  for (const input of [...command.options, ...command.registeredArguments]) {
    if (!pathPlaceholder.test(placeholderOf(input) ?? '')) continue;
    const { parseArg, variadic } = input;
    (input as Option).argParser<unknown>((text, earlier) => {
      const path = typedPath(text);
      if (parseArg) return parseArg(path, earlier);
      return variadic ? [...((earlier ?? []) as string[]), path] : path;
    });
  }
  command.commands.forEach(readTypedPaths);
}
