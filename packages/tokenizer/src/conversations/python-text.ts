/** Templates are written for Python's Jinja: values and dates as Python prints them. */

/** A value of `@huggingface/jinja`. */
export interface TemplateValue {
  readonly type: string;
  readonly value: unknown;
}

const escapes: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** What Python does not print in a `repr`, except the marks of `guard.ts`. */
const unprintable = /\\|(?![ \ufdd0])[\p{C}\p{Z}]/gu;

function escaped(character: string): string {
  const hex = (character.codePointAt(0) as number).toString(16);
  if (hex.length <= 2) return escapes[character] ?? `\\x${hex.padStart(2, '0')}`;
  return hex.length <= 4 ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
}

function quoted(text: string): string {
  const quote = text.includes("'") && !text.includes('"') ? '"' : "'";
  return quote + text.replace(unprintable, escaped).replaceAll(quote, `\\${quote}`) + quote;
}

const repr = (item: TemplateValue): string =>
  item.type === 'StringValue' ? quoted(item.value as string) : pythonString(item);

/** Python's `str`. */
export function pythonString(item: TemplateValue): string {
  const { type, value } = item;
  if (type === 'UndefinedValue') return '';
  if (type === 'NullValue') return 'None';
  if (type === 'BooleanValue') return value ? 'True' : 'False';
  if (type === 'ArrayValue') return `[${(value as TemplateValue[]).map(repr).join(', ')}]`;
  if (type !== 'ObjectValue') return item.toString();
  const entries = Array.from(
    value as Map<string, TemplateValue>,
    ([key, each]) => `${quoted(key)}: ${repr(each)}`,
  );
  return `{${entries.join(', ')}}`;
}

/** Python's `strip`, `lstrip` and `rstrip` of some characters. */
export function pythonStrip(text: string, method: 'strip' | 'lstrip' | 'rstrip', characters: string): string {
  let [from, to] = [0, text.length];
  if (method !== 'rstrip') while (from < to && characters.includes(text.charAt(from))) from++;
  if (method !== 'lstrip') while (to > from && characters.includes(text.charAt(to - 1))) to--;
  return text.slice(from, to);
}

/** Python's `strftime` in its default locale, which is English on every machine. */
export function strftime(format: string, date: Date): string {
  const named = (options: Intl.DateTimeFormatOptions): string => date.toLocaleString('en-US', options);
  const numbers: Readonly<Record<string, number>> = {
    Y: date.getFullYear(),
    y: date.getFullYear() % 100,
    m: date.getMonth() + 1,
    d: date.getDate(),
    H: date.getHours(),
    M: date.getMinutes(),
    S: date.getSeconds(),
  };
  return format.replace(/%(-?)([YymdHMSbBaA%])/g, (_, isUnpadded: string, code: string) => {
    if (code === 'b' || code === 'B') return named({ month: code === 'b' ? 'short' : 'long' });
    if (code === 'a' || code === 'A') return named({ weekday: code === 'a' ? 'short' : 'long' });
    return code === '%' ? code : String(numbers[code]).padStart(isUnpadded ? 1 : 2, '0');
  });
}
