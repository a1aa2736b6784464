/** A file of JSON lines to which several processes append. A line that a crash has torn is skipped. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** The line break comes first, so that it ends a torn line. */
export const appendLine = (file: string, value: object): void =>
  appendFileSync(file, `\n${JSON.stringify(value)}`);

export function linesIn<Line>(file: string): Line[] {
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .flatMap((line) => {
      try {
        return [JSON.parse(line) as Line];
      } catch {
        return [];
      }
    });
}
