const bytesUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'] as const;
const countUnits = ['', 'k', 'M', 'G', 'T', 'P'] as const;

/** Three digits, and the unit that they are in; 999.6 of one unit are 1.00 of the next. */
function threeDigits(value: number, units: readonly string[]): { digits: string; unit: string } {
  let rest = value;
  let power = 0;
  while (Math.abs(rest) >= (power === 0 ? 1_000 : 999.5) && power < units.length - 1) {
    rest /= 1_000;
    power++;
  }
  const decimals = power === 0 ? 0 : Math.abs(rest) < 9.995 ? 2 : Math.abs(rest) < 99.95 ? 1 : 0;
  return { digits: rest.toFixed(decimals), unit: units[power] as string };
}

/** Bytes for people: `512 B`, `4.10 kB`, `1.23 MB` (powers of 1,000). */
export function formatBytes(bytes: number): string {
  if (!Number.isFinite(bytes)) return '–';
  const { digits, unit } = threeDigits(Math.round(bytes), bytesUnits);
  return `${digits} ${unit}`;
}

/** Counts for people: `512`, `4.10k`, `1.23M`. */
export function formatCount(count: number): string {
  if (!Number.isFinite(count)) return '–';
  const { digits, unit } = threeDigits(Math.round(count), countUnits);
  return `${digits}${unit}`;
}

/** With its noun: `1 text`, `1,234 texts`. */
export const counted = (count: number, one: string): string =>
  `${count.toLocaleString('en')} ${one}${count === 1 ? '' : 's'}`;

/** A share for people: `95.3 %`. */
export const formatShare = (share: number): string =>
  Number.isFinite(share) ? `${(100 * share).toFixed(1)} %` : '–';

const durationUnits = [
  { name: 'd', ms: 86_400_000 },
  { name: 'h', ms: 3_600_000 },
  { name: 'min', ms: 60_000 },
  { name: 's', ms: 1_000 },
] as const;

/** A duration for people, in its two largest units: `850 ms`, `12 s`, `3 min 20 s`, `2 h 5 min`, `3 d`. */
export function formatDuration(durationMs: number): string {
  if (!Number.isFinite(durationMs)) return '–';
  const whole = Math.max(0, Math.round(durationMs));
  if (whole < 1_000) return `${whole} ms`;
  const first = durationUnits.findIndex(({ ms }) => whole >= ms);
  const large = durationUnits[first] as (typeof durationUnits)[number];
  const small = durationUnits[first + 1];
  if (!small) return `${Math.floor(whole / large.ms)} ${large.name}`;
  const rest = Math.floor((whole % large.ms) / small.ms);
  return `${Math.floor(whole / large.ms)} ${large.name}${rest > 0 ? ` ${rest} ${small.name}` : ''}`;
}

/** `2026-03-09 14:05 +01:00`: by this machine's clock, and good to read elsewhere and on another day. */
export function formatMoment(timeMs: number): string {
  const time = new Date(timeMs);
  const two = (value: number): string => `${Math.floor(value)}`.padStart(2, '0');
  const ahead = -time.getTimezoneOffset();
  const [east, apart] = [ahead < 0 ? '-' : '+', Math.abs(ahead)];
  const date = [time.getFullYear(), two(time.getMonth() + 1), two(time.getDate())].join('-');
  return `${date} ${time.toTimeString().slice(0, 5)} ${east}${two(apart / 60)}:${two(apart % 60)}`;
}

/** A training loss with its unit: nats per byte of text are shown as bits, whatever the tokens are. */
export function lossInWords(loss: number | undefined, unit: string): string {
  // An attached job's loss per byte is unknown, and recorded as 0.
  if (loss === undefined || (loss === 0 && unit === 'tokens')) return 'loss –';
  return unit === 'tokens' ? `${(loss / Math.LN2).toFixed(3)} bits/byte` : `loss ${loss.toFixed(3)}`;
}
