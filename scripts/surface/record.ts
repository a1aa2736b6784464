/** The recorded surface: a folder of text files with sorted lines. A line may occur twice, for two types of one name. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Lines by the name of their file. */
export type Surface = Readonly<Record<string, readonly string[]>>;

export interface Request {
  /** Adds new lines, unless any line has vanished. */
  readonly record?: boolean | undefined;
  /** Removes the vanished lines that contain one of these texts. */
  readonly breaks?: readonly string[] | undefined;
}

const shownMax = 60;
const breakLengthMin = 4;

function without(lines: readonly string[], others: readonly string[]): string[] {
  const left = Map.groupBy(others, (line) => line);
  return lines.filter((line) => left.get(line)?.pop() === undefined);
}

function listed(sign: string, surface: Surface): string {
  const lines = Object.entries(surface).flatMap(([file, lines]) =>
    lines.toSorted().map((line) => `  ${sign} ${file}  ${line}`),
  );
  const more = lines.length > shownMax ? [`  and ${lines.length - shownMax} more`] : [];
  return [...lines.slice(0, shownMax), ...more].join('\n');
}

/** Compares a surface with its record, and updates the record as requested. Returns the problem, if one is left. */
export function reconcile(
  folder: string,
  found: Surface,
  { record, breaks = [] }: Request = {},
): string | undefined {
  const recorded: Surface = Object.fromEntries(
    readdirSync(folder)
      .filter((file) => file.endsWith('.txt'))
      .map((file) => [file, readFileSync(join(folder, file), 'utf8').split(/\r?\n/).filter(Boolean)]),
  );
  const each = (linesOf: (file: string) => readonly string[]): Surface =>
    Object.fromEntries(Object.keys({ ...recorded, ...found }).map((file) => [file, linesOf(file)]));
  const write = (surface: Surface): undefined => {
    for (const [file, lines] of Object.entries(surface))
      writeFileSync(
        join(folder, file),
        lines
          .toSorted()
          .map((line) => `${line}\n`)
          .join(''),
      );
  };
  const vanished = each((file) => without(recorded[file] ?? [], found[file] ?? []));
  const added = each((file) => without(found[file] ?? [], recorded[file] ?? []));
  const [gone, fresh] = [listed('-', vanished), listed('+', added)];

  if (breaks.length > 0) {
    if (record) return '--break and --record are separate steps: run --break first.';
    const all = Object.values(vanished).flat();
    const idle = breaks.find(
      (text) => text.trim().length < breakLengthMin || !all.some((line) => line.includes(text)),
    );
    if (idle !== undefined)
      return `--break ${JSON.stringify(idle)} names no vanished line. Pass at least ${breakLengthMin} characters of one.`;
    const accepted = each((file) =>
      (vanished[file] ?? []).filter((line) => breaks.some((text) => line.includes(text))),
    );
    write(each((file) => without(recorded[file] ?? [], accepted[file] ?? [])));
    return reconcile(folder, found);
  }
  if (gone)
    return [
      `Part of the public surface has vanished or changed, which breaks programs that use it:\n${gone}`,
      ...(fresh ? [`These lines are new:\n${fresh}`] : []),
      'Restore it. If the break is deliberate, describe it in docs/upgrading.md and run\n' +
        "`npm run surface -- --break 'TEXT'`, which drops the vanished lines that contain TEXT.",
    ].join('\n\n');
  if (!fresh) return undefined;
  if (record) return write(found);
  return `The public surface has additions that are not recorded:\n${fresh}\n\nRun \`npm run surface -- --record\`.`;
}
