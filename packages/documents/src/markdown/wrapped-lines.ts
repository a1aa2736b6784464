/** Tells the line breaks of an editor's margin from those that an author meant. */

/** A line of so many columns may have reached the margin. */
const fullWidth = 50;
const wide = /[\u3000-\u9fff\uac00-\ud7af\uff00-\uff60]/g;
const unspacedPair = /^[\u0e00-\u0eff\u3000-\u9fff\uff00-\uff60]{2}$/;

/** `- `, `3. ` or `b) `. */
export const listMarker: RegExp = /^(?:[-*+•◦▪‣●○–] +|・|(?=(?:\d{1,2}[.)]|\(?[a-z\d]\)) ))/;

function isWrapped(line: string, next: string): boolean {
  if (listMarker.test(next) || /^\p{Lu}[\p{L}-]{0,15} ?: /u.test(next)) return false;
  const width = line.length + (line.match(wide)?.length ?? 0);
  if (/^[\p{Ll}(]/u.test(next) && width > fullWidth / 2 && !line.endsWith(':')) return true;
  return /[,，、]$/.test(line) || (width > fullWidth && !/[\p{STerm}:：]$/u.test(line));
}

/** Each line that remains keeps its indentation. */
export function unwrapped(paragraph: string): string {
  const lines = paragraph.split('\n');
  return lines
    .map((line, at) => {
      const [before, text] = [lines[at - 1]?.trim(), line.trim()];
      if (before === undefined) return line.trimEnd();
      if (!isWrapped(before, text)) return `\n${line.trimEnd()}`;
      return unspacedPair.test(`${before.at(-1)}${text[0]}`) || /\p{L}-$|\S\/$/u.test(before)
        ? text
        : ` ${text}`;
    })
    .join('');
}
