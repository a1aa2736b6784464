/**
 * Identifiers of privacy units in a canonical form. Two people who are merged are still protected, and one person who is
 * split is not, so all that an export can change is ignored. The form depends on the value alone, never on other records.
 */

/** What programs write where there is no value: R, pandas, databases and spreadsheets. */
const nothing = /^(<?n\/?a>?|nan|null|none|#(n\/a|null!|ref!|value!|num!|name\?|div\/0!))$/;

/** Spreadsheets mark text as `'1001` or `="1001"`. */
const quoting = /^[='"`‘’“”\s]+|(?<![='"`‘’“”\s])['"`‘’“”\s]+$/g;
const punctuation = /[\p{P}\p{Sm}\p{Sk}\s]/gu;
const scientific = /^[+-]?(\d)(?:[.,](\d+))?e\+(\d+)$/;
/** The last separator is a decimal one if it occurs once: `1,001.50`, `1.001,50`. */
const decimal = /^([+-]?[\d ,'’]*)\.(\d*)$|^([+-]?[\d .'’]*),(\d*)$/;
const thousands = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;

/** Spreadsheets keep so many digits, and a float64 keeps at least as many. */
const keptDigits = 15;
/** Those of a 64-bit integer. Longer identifiers are compared as text. */
const numberDigitsMax = 20;

/** Whether a canonical identifier is a number of which only the first 15 digits count. */
export const isLongNumber = (identifier: string): boolean =>
  identifier.length > keptDigits && identifier.length <= numberDigitsMax && /^\d+$/.test(identifier);

/** Why a record has no unit: its field is `empty`, or has a number whose digits are `lost`. */
export interface NoUnit {
  readonly problem: 'empty' | 'lost';
}

function canonicalDigits(digits: string): string {
  const number = digits.replace(/^0+(?=\d)/, '');
  if (!isLongNumber(number)) return number;
  const rounded = String(Number(number));
  return rounded.slice(0, keptDigits).padEnd(rounded.length, '0');
}

function withoutDecimalZeros(text: string): string {
  const [, ...parts] = (thousands.test(text) ? undefined : decimal.exec(text)) ?? [];
  const [whole, fraction] = parts.filter((part) => part !== undefined);
  return fraction === undefined ? text : `${whole}${fraction.replace(/(?<!0)0+$/, '')}`;
}

/**
 * The unit that a field names: `007`, `7,0`, `="7"` and the number 7 are one, and so are `943 476 1001` and
 * `943-476-1001`, or names in other letter case. `9.43E+09` has lost digits, and `1.000` may be 1 or 1000.
 */
export function readUnit(value: unknown): string | NoUnit {
  if (!['string', 'number', 'bigint', 'boolean'].includes(typeof value)) return { problem: 'empty' };
  if (typeof value === 'number' && Math.abs(value) >= 10 ** numberDigitsMax) return { problem: 'lost' };
  let text = String(value)
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/\s+/g, ' ')
    .replace(quoting, '')
    .toLowerCase();
  if (nothing.test(text)) return { problem: 'empty' };
  if (thousands.test(text) && text.endsWith('000')) return { problem: 'lost' };
  const [, first, rest = '', exponent] = scientific.exec(text) ?? [];
  if (first !== undefined) {
    const digits = Number(exponent) + 1;
    if (digits > numberDigitsMax || 1 + rest.length < Math.min(digits, keptDigits))
      return { problem: 'lost' };
    text = String(Number(text.replace(',', '.')));
  }
  const bare = withoutDecimalZeros(text).replace(punctuation, '');
  if (bare === '') return { problem: 'empty' };
  return /^\d+$/.test(bare) ? canonicalDigits(bare) : bare.replace(/(?<!\d)0+(?=\d)/g, '');
}

/** As `readUnit`, but `undefined` where a field names no unit. */
export function unitValueOf(value: unknown): string | undefined {
  const unit = readUnit(value);
  return typeof unit === 'string' ? unit : undefined;
}

/** Completes "record 3 has". */
export const noUnitInWords = ({ problem }: NoUnit, field: string): string =>
  problem === 'empty'
    ? `no value in the field "${field}"`
    : `a rounded or ambiguous number in the field "${field}" (such as 9.43E+09 or 1.000, so export it as ` +
      'text with all digits)';
