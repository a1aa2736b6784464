/** The page's language, and how it writes numbers and times. */
import { ar, arAtHome } from './texts/ar.ts';
import { en, enAtHome, type HomeWording, type Texts } from './texts/en.ts';
import { fr, frAtHome } from './texts/fr.ts';
import { hi, hiAtHome } from './texts/hi.ts';

export const languages: Readonly<Record<string, Texts>> = { en, fr, hi, ar };

const homeWordings: Readonly<Record<string, HomeWording>> = {
  en: enAtHome,
  fr: frAtHome,
  hi: hiAtHome,
  ar: arAtHome,
};

function reworded(texts: Texts, { noKey, lost, ...groups }: HomeWording): Texts {
  const names = Object.keys(groups) as (keyof typeof groups)[];
  return {
    ...texts,
    noKey,
    lost,
    ...Object.fromEntries(names.map((name) => [name, { ...texts[name], ...groups[name] }])),
  };
}

type Facts = Readonly<Record<string, string | number>>;
type Forms = string | (Partial<Record<Intl.LDMLPluralRule, string>> & { readonly other: string });

export interface Words {
  readonly language: string;
  /** Whether the dashboard is in the home screen, where none of `texts` names a flag or a command. */
  readonly isHome: boolean;
  readonly texts: Texts;
  /** What a kind of traffic is for, in English. The home screen cannot turn off local discovery. */
  remark(text: string): string;
  /** Fills a text in; `count` chooses among its forms. */
  say(forms: Forms, facts?: Facts): string;
  /** `1.2K`. */
  count(value: number): string;
  /** `1,234`. */
  number(value: number): string;
  rate(value: number, unit: 'tokens' | 'samples'): string;
  bytes(value: number): string;
  share(value: number): string;
  decimal(value: number): string;
  /** `14:05`, with the day where that was another one. */
  time(ms: number): string;
  /** `3 minutes`. */
  duration(seconds: number): string;
  /** `3 minutes ago`. */
  ago(ms: number, nowMs: number): string;
}

/** Keeps the marks at the ends of a text where they are, whichever way the text around it is written. */
export const isolated = (text: string): string => `\u2068${text}\u2069`;

const isRightToLeft = (text: string): boolean => /[\u0590-\u08ff]/.test(text);

const units = [
  ['day', 86_400],
  ['hour', 3_600],
  ['minute', 60],
  ['second', 1],
] as const;

/** The largest one of which there is at least one. */
const unitOf = (seconds: number): (typeof units)[number] =>
  units.find(([, each]) => seconds >= each) ?? ['second', 1];

const bytesUnits = ['byte', 'kilobyte', 'megabyte', 'gigabyte', 'terabyte'] as const;

export function wordsOf(language: string, isHome = false): Words {
  const usual = languages[language] ?? en;
  const texts = isHome ? reworded(usual, homeWordings[language] ?? enAtHome) : usual;
  const plural = new Intl.PluralRules(language);
  const compact = new Intl.NumberFormat(language, { notation: 'compact', maximumSignificantDigits: 3 });
  const relative = new Intl.RelativeTimeFormat(language, { numeric: 'auto' });
  const percent = new Intl.NumberFormat(language, { style: 'percent', maximumFractionDigits: 1 });
  const decimal = new Intl.NumberFormat(language, { minimumFractionDigits: 3, maximumFractionDigits: 3 });
  const whole = new Intl.NumberFormat(language);
  const clock = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;
  const hour = new Intl.DateTimeFormat(language, clock);
  const day = new Intl.DateTimeFormat(language, {
    ...clock,
    year: 'numeric',
    month: 'short',
    day: 'numeric',
  });
  const say: Words['say'] = (forms, facts = {}) => {
    const form =
      typeof forms === 'string' ? forms : (forms[plural.select(Number(facts.count ?? 0))] ?? forms.other);
    return form.replace(/\{(\w+)\}/g, (_, name: string) => {
      const text = String(facts[name] ?? '');
      return texts.direction === 'rtl' || isRightToLeft(text) ? isolated(text) : text;
    });
  };
  return {
    language,
    isHome,
    texts,
    remark: (text) => (isHome ? text.replace(', unless --no-mdns', '') : text),
    say,
    count: (value) => compact.format(value),
    number: (value) => whole.format(value),
    rate: (value, unit) => say(texts.units.rate, { count: compact.format(value), unit: texts.units[unit] }),
    bytes(value) {
      const power = Math.min(bytesUnits.length - 1, Math.floor(Math.log10(Math.max(1, value)) / 3));
      const unit = bytesUnits[power] as string;
      return new Intl.NumberFormat(language, {
        style: 'unit',
        unit,
        // `137 bytes`, and not `137 byte`.
        unitDisplay: unit === 'byte' ? 'long' : 'short',
        maximumSignificantDigits: 3,
      })
        .format(value / 1_000 ** power)
        .replace(' ', '\u00a0');
    },
    share: (value) => percent.format(value),
    decimal: (value) => decimal.format(value),
    time: (ms) => (new Date(ms).toDateString() === new Date().toDateString() ? hour : day).format(ms),
    duration(seconds) {
      const [unit, size] = unitOf(seconds);
      const value = seconds / size;
      return new Intl.NumberFormat(language, {
        style: 'unit',
        unit,
        unitDisplay: 'long',
        ...(value < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 }),
      }).format(value);
    },
    ago(ms, nowMs) {
      const seconds = Math.max(0, (nowMs - ms) / 1_000);
      const [unit, size] = unitOf(seconds);
      return relative.format(-Math.floor(seconds / size), unit);
    },
  };
}

const chosen = 'language';

/** Browsers that keep nothing of a page throw. */
export function kept<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const keepLanguage = (language: string): void => kept(() => localStorage.setItem(chosen, language));

/** What the reader has chosen here, and what the browser prefers. */
export const wantedLanguages = (): readonly string[] => [
  ...[kept(() => localStorage.getItem(chosen)) ?? []].flat(),
  ...navigator.languages,
];

/** The reader's first language that the page knows. */
export const preferredLanguage = (wanted: readonly string[]): string =>
  wanted.map((tag) => tag.split('-')[0] ?? '').find((tag) => Object.hasOwn(languages, tag)) ?? 'en';
