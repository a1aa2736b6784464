/** The language that a column, a tag or a file suffix names, by the Unicode CLDR data of `Intl`. */

import { wordsOf } from '../conversations/fields.ts';
import { knownNamesMax } from '../defaults.ts';

export interface Language {
  /** In English. */
  readonly name: string;
  /** Otherwise the label may be a code by accident, as `id` and `no` are. */
  readonly isSure: boolean;
}

/** Common words, abbreviations and file types among the codes of ISO 639-1 and their three-letter forms. */
const accidents = new Set(
  wordsOf(
    'aa ab am an as av ba be bg bh bi ca ce ch co cr cs cv da dv ee el ff fy gl gn ha he hi hr ht hz id ie ig ii in io ' +
      'is it kg km kw la lb lg li ln lo lt mg mi mk ml mn mo mr ms mt my na nb nd ne no nr ny oc or os pa pi pl ps rm rn ' +
      'sa sc sd se sg sh si sl sm sn so sq sr ss st su sw ta tk tl tn to ts tt ty ug uk vo wa ' +
      'aka alb arg arm ave bak bam ben bin bis bos bur cat che chi cor cos cre dan div est ewe fin gla her ice ind kin ' +
      'lat lim lin lit mac mal mar may mon nav nor ori pan per pol rum run sag san sin slo som sun tam tel ton ven vol',
  ),
);

/** People who name the columns in their own language mostly use one of these. */
const namingLocales = wordsOf('en de fr es pt it nl ru tr ar hi zh ja');

const namesIn = (locale: string): Intl.DisplayNames =>
  new Intl.DisplayNames(locale, { type: 'language', fallback: 'none' });

let english: Intl.DisplayNames | undefined;

function inEnglish(code: string): string | undefined {
  english ??= namesIn('en');
  return english.of(code);
}

const folded = (name: string): string =>
  name
    .normalize('NFKD')
    .replace(/[\p{Diacritic}\p{Cf}]/gu, '')
    .replace(/[\s_-]+/g, ' ')
    .trim()
    .toLowerCase();

const letters = [...'abcdefghijklmnopqrstuvwxyz'];
const longer = (codes: readonly string[]): string[] =>
  codes.flatMap((code) => letters.map((last) => code + last));

/** English names by the names in some locales, and in the languages themselves. */
function indexOf(codes: readonly string[], locales: readonly string[]): ReadonlyMap<string, string> {
  const shared = locales.map(namesIn);
  return new Map(
    codes.flatMap((code) => {
      const name = inEnglish(code);
      if (name === undefined) return [];
      return [name, ...[namesIn(code), ...shared].flatMap((names) => names.of(code) ?? [])].map(
        (each) => [folded(each), name] as const,
      );
    }),
  );
}

let commonNames: ReadonlyMap<string, string> | undefined;
let rareNames: ReadonlyMap<string, string> | undefined;

/** `Intl` has no list of its languages, and trying all codes of three letters takes 0.2 s. */
export function rareLanguageOf(label: string): string | undefined {
  rareNames ??= indexOf(longer(longer(letters)), []);
  return rareNames.get(folded(label));
}

/** `en`, `deu`, `pt-BR`, `eng_Latn`. The usual script and region of a language stay unnamed, as people ask for it. */
export function languageOfCode(label: string): Language | undefined {
  const [, code, rest = ''] =
    /^([a-z]{2,3})((?:-[a-z]{4})?(?:-[a-z]{2}|-\d{3})?)$/.exec(label.toLowerCase().replaceAll('_', '-')) ??
    [];
  const plain = code && code !== 'src' && inEnglish(code);
  if (!plain) return undefined;
  const { language, script, region, baseName } = new Intl.Locale(code + rest);
  const full = inEnglish(baseName) ?? plain;
  const isCommon = language.length === 2 && !accidents.has(code);
  // Such as `de_text` and `no_name`.
  if (script && !new Intl.DisplayNames('en', { type: 'script', fallback: 'none' }).of(script))
    return undefined;
  const usual = new Intl.Locale(language).maximize();
  const isUsual = (script ?? usual.script) === usual.script && (region ?? usual.region) === usual.region;
  // Such as `de_id`.
  if (region === 'ID' && !isUsual) return undefined;
  return {
    name: isUsual && (language === 'en' || full.includes('(')) ? plain : full,
    isSure: isCommon || script !== undefined || (region !== undefined && isUsual),
  };
}

function languageOfName(label: string): Language | undefined {
  commonNames ??= indexOf(longer(letters), namingLocales);
  const name = commonNames.get(folded(label));
  return name === undefined ? undefined : { name, isSure: true };
}

const scripts: Readonly<Record<string, string>> = {
  simplified: 'Hans',
  traditional: 'Hant',
  latin: 'Latn',
  cyrillic: 'Cyrl',
};

/** `English (US)`, `German (Germany)`, `Chinese (Simplified)`, `French (fr-CA)`. */
function languageOfVariant(label: string): Language | undefined {
  const [, name, within = ''] = /^([^()]+)\(([^()]+)\)$/.exec(label) ?? [];
  const language = name && languageOfName(name);
  if (!language) return undefined;
  const [codes, variant] = [longer(letters), folded(within)];
  const code = codes.find((each) => inEnglish(each) === language.name) ?? 'en';
  const regions = ['en', code].map((locale) => new Intl.DisplayNames(locale, { type: 'region' }));
  const region = codes.find((each) =>
    regions.some((names) => folded(names.of(each.toUpperCase()) ?? '') === variant),
  );
  const tag = variant.split(' ')[0] === code ? within : `${code}-${region ?? scripts[variant] ?? within}`;
  const found = languageOfCode(tag);
  return found && { ...found, isSure: true };
}

const aroundLanguage = /^(text|sentence|translation|source|target)[ _.-]|[ _-](text|sentence|translation)$/gi;
const known = new Map<string, Language | undefined>();

/** By a code or a name, also in `text_en`, `English sentence` and `translation.de`. */
export function languageOf(column: string): Language | undefined {
  if (known.has(column)) return known.get(column);
  const label = column.trim().replace(aroundLanguage, '');
  const found = languageOfCode(label) ?? languageOfName(label) ?? languageOfVariant(label);
  const language = found && column.startsWith('translation.') ? { ...found, isSure: true } : found;
  if (known.size < knownNamesMax) known.set(column, language);
  return language;
}
