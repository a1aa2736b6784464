/** Superscripts, subscripts and equations within a line: `10⁶`, `H₂O`, `(1/2)h`. */
import type { OfficeElement } from './office-parser.ts';
import type { Role } from './role.ts';

const level = '0123456789+-−–=()n';
const grouped = (text: string): string =>
  /^([\d.,]+|\p{L}+|.|\([^()]*\))$/u.test(text) ? text : `(${text})`;

const shifted =
  (letters: string, sign: string) =>
  (text: string): string => {
    const all = Array.from(text, (letter) => letters[level.indexOf(letter)]);
    return all.includes(undefined) ? sign + grouped(text) : all.join('');
  };
const raised = shifted('⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁻⁼⁽⁾ⁿ', '^');

const exponent: Role = { rewrite: raised };
const operand: Role = { rewrite: grouped };
const denominator: Role = { rewrite: (text) => `/${grouped(text)}` };
export const root: Role = { rewrite: (text) => `√${grouped(text)}` };
export const subscript: Role = { rewrite: shifted('₀₁₂₃₄₅₆₇₈₉₊₋₋₋₌₍₎ₙ', '_') };

/** In prose, `[2]` is a footnote mark, and the ends of `1st` and `Acme®` are no exponents. */
export const superscript: Role = {
  rewrite(text) {
    if (/^\[.{1,30}\]$/.test(text)) return '';
    return /^([\p{L}\p{M}]{2,}.*|[aeoºª]|[^\p{L}\p{N}+−–()=-]+)$/u.test(text) ? text : raised(text);
  },
};

/** The roles of a MathML element's children. */
export const mathOperands: ReadonlyMap<string, readonly Role[]> = new Map([
  ['mfrac', [operand, denominator]],
  ['mroot', [operand, { rewrite: (text) => `^(1/${grouped(text)})` }]],
  ['msup', [{}, exponent]],
  ['msub', [{}, subscript]],
  ['munder', [{}, subscript]],
  ['msubsup', [{}, subscript, exponent]],
  ['munderover', [{}, subscript, exponent]],
]);

/** Office Math, as ECMA-376 part 1, section 22.1 defines it. */
export function roleInEquation({ name, properties, parent, index }: OfficeElement): Role | undefined {
  const sign = (property: string, usual: string, of = properties): string =>
    of.get(property)?.['m:val']?.slice(0, 2) ?? usual;
  switch (name === 'm:e' ? `in ${parent?.name}` : name) {
    case 'm:f':
    case 'm:num':
      return operand;
    case 'm:den':
      return parent?.properties.get('m:type')?.['m:val'] === 'noBar' ? { sign: '; ' } : denominator;
    case 'm:sup':
    case 'm:deg':
      return exponent;
    case 'm:sub':
    case 'm:lim':
      return subscript;
    case 'm:nary':
      return { sign: sign('m:chr', '∫') };
    case 'm:acc':
      return { rewrite: (text) => text + sign('m:chr', '\u0302') };
    case 'm:d':
      return { rewrite: (text) => sign('m:begChr', '(') + text + sign('m:endChr', ')') };
    case 'in m:rad':
      return root;
    case 'in m:nary':
    case 'in m:func':
      return { sign: ' ' };
    case 'in m:d':
      return index > 0 ? { sign: sign('m:sepChr', '|', parent?.properties) } : undefined;
    case 'in m:mr':
      return index > 0 ? { sign: ', ' } : undefined;
    case 'm:mr':
    case 'in m:eqArr':
      return index > 0 ? { sign: '; ' } : undefined;
    default:
      return undefined;
  }
}
