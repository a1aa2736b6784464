/** The date and time before each message of WhatsApp, which follow the language and region of the phone. */

const digit = '\\p{Nd}';
const marks = '[\\u200e\\u200f\\u202a-\\u202e]*';
const part = `(${digit}{1,4})${marks}`;
const date = `${part}[./-] ?${part}[./-] ?${part}`;
const time = `(${digit}{1,2})[:.](${digit}{2})([:.]${digit}{2})?`;
/** Such as `, `, ` klo `, `. 오후 ` and ` p. m.`. */
const words = '[^\\p{Nd}\\[\\]\\n:-]';
const stamp = `${date}(${words}{1,12})${time}(${words}{0,14}?)`;
const android = new RegExp(`^${marks}${stamp}\\s[-–]\\s`, 'u');
const ios = new RegExp(`^${marks}\\[${stamp}\\]\\s`, 'u');

const afternoon =
  /p\.?\s?m|nachm|abends|下午|晚上|傍晚|中午|午後|오후|م|ös|\bch\b|μ\.?μ|\bem\b|\bip\b|tarde|noche|noite/i;
const morning =
  /a\.?\s?m|vorm|morgens|nachts|上午|凌晨|清晨|早上|午前|오전|ص|öö|\bsa\b|π\.?μ|\bfm\b|\bap\b|mañana|manhã|madrugada/i;

/** Arabic, Persian, Devanagari, Bengali, Thai and Burmese. */
const zeros = [0x660, 0x6f0, 0x966, 0x9e6, 0xe50, 0x1040];

const numberOf = (digits = ''): number =>
  Number(
    digits.replace(/\D/gu, (each) => {
      const code = each.codePointAt(0) ?? 0;
      return String(code - (zeros.findLast((zero) => zero <= code) ?? code));
    }),
  );

export interface Stamp {
  /** In the order in which they are written. */
  readonly date: readonly [number, number, number];
  readonly minutes: number;
  /** Of the line. */
  readonly rest: string;
  /** Log files begin their lines like that, too. */
  readonly isLikeLog: boolean;
}

/** Canadian French has `14 h 05 min 30 s`, and Vietnamese has the time first. */
const inUsualForm = (line: string): string =>
  line
    .replace(/^(\W{0,3}[\d./-]{6,10},?\s\d\d?)\sh\s(\d\d)(?:\smin\s\d\d\ss)?/, '$1:$2')
    .replace(/^(\W{0,3})(\d\d?:\d\d(?::\d\d)?(?:\s[a-z.]{2,4})?),?\s(\d+[./-]\d+[./-]\d+)/i, '$1$3, $2');

export function stampOf(written: string): Stamp | undefined {
  const line = inUsualForm(written);
  const ofIos = ios.exec(line);
  const found = ofIos ?? android.exec(line);
  if (!found) return undefined;
  const [all, first = '', second, third, before, hour, minute, seconds, after] = found;
  const around = `${before} ${after}`;
  let hours = numberOf(hour);
  if (hours < 12 && afternoon.test(around)) hours += 12;
  else if (hours === 12 && morning.test(around)) hours = 0;
  return {
    date: [numberOf(first), numberOf(second), numberOf(third)],
    minutes: 60 * hours + numberOf(minute),
    rest: line.slice(all.length),
    isLikeLog: seconds !== undefined && (!ofIos || first.length === 4),
  };
}

/** Where year, month and day may stand. */
const orders = [
  [2, 1, 0],
  [2, 0, 1],
  [0, 1, 2],
] as const;

/** Times in milliseconds. Of the orders that give valid dates, the right one makes the shortest steps. */
export function timesOf(stamps: readonly Stamp[]): readonly number[] {
  const readings = orders.map(([year, month, day]) => {
    const times = stamps.map(({ date, minutes }) =>
      date[month] > 12 || date[day] > 31
        ? Number.NaN
        : Date.UTC(date[year] + (date[year] < 100 ? 2000 : 0), date[month] - 1, date[day], 0, minutes),
    );
    const valid = times.filter((each) => !Number.isNaN(each));
    const steps = valid.reduce((sum, each, at) => sum + Math.abs(each - (valid[at - 1] ?? each)), 0);
    return { times, invalid: times.length - valid.length, steps };
  });
  return (
    readings.sort((one, other) => one.invalid - other.invalid || one.steps - other.steps)[0]?.times ?? []
  );
}
