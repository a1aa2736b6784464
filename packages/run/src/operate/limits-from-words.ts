/** What an owner allows a peer, as people write it: on the command line and on the page. */
import type { LimitsChange } from '@murmuration/peer';
import { badOption } from '@murmuration/system/command';

/** What a limit is taken back by. */
const none = 'none';

const units: Readonly<Record<string, number>> = { '': 1, k: 1e3, m: 1e6, g: 1e9, t: 1e12 };

/** Bytes of `2GB`, `500 MB` or `1.5GiB`, and for rates of `1MB/s` or `8Mbit/s`. */
function bytesIn(text: string, isRate: boolean): number | undefined {
  const [, digits, unit = '', binary, kind = '', rate] =
    /^(\d+(?:\.\d+)?)\s*([kmgt])(i?)(b|bit|byte)?(\/s|ps)?$/i.exec(text.trim()) ?? [];
  if (digits === undefined || (rate !== undefined && !isRate) || (kind === 'bit' && !isRate))
    return undefined;
  const power = binary ? 1_024 ** ('kmgt'.indexOf(unit.toLowerCase()) + 1) : units[unit.toLowerCase()];
  return Math.round((Number(digits) * (power as number)) / (kind.toLowerCase() === 'bit' ? 8 : 1));
}

/** An amount of bytes, at least so many, or `false` for "none". */
export const amountOfBytes =
  (minBytes: number, example: string) =>
  (text: string): number | false => {
    if (text === none) return false;
    const bytes = bytesIn(text, example.endsWith('/s'));
    if (bytes === undefined || bytes < minBytes)
      throw badOption(
        `Expected ${bytes === undefined ? `an amount such as ${example}` : `at least ${minBytes / 1e6} MB${example.endsWith('/s') ? '/s' : ''}`}, or none.`,
      );
    return bytes;
  };

/** Hours of the day, such as `20-7` or `12:30-18`, or `false` for "none". */
export const hoursOfDay = (text: string): { readonly from: number; readonly to: number } | false => {
  if (text === none) return false;
  const [, ...parts] = /^(\d{1,2})(?::([0-5]\d))?-(\d{1,2})(?::([0-5]\d))?$/.exec(text) ?? [];
  const [from = Number.NaN, fromMinute = 0, to = Number.NaN, toMinute = 0] = parts.map((part) =>
    Number(part ?? 0),
  );
  const hours = { from: from + fromMinute / 60, to: to + toMinute / 60 };
  if (!(hours.from <= 24 && hours.to <= 24 && hours.from % 24 !== hours.to % 24))
    throw badOption('Expected hours such as 20-7 or 12:30-18, or none.');
  return hours;
};

/** How each amount is written; what the page is told is read the same way. */
export const limitReaders = {
  memory: amountOfBytes(500e6, '2GB'),
  disk: amountOfBytes(50e6, '20GB'),
  up: amountOfBytes(10e3, '1MB/s'),
  down: amountOfBytes(10e3, '5MB/s'),
  hours: hoursOfDay,
} as const;

/** `false` takes a limit back. */
export interface LimitOptions {
  readonly memory?: number | false;
  readonly disk?: number | false;
  readonly up?: number | false;
  readonly down?: number | false;
  readonly hours?: { readonly from: number; readonly to: number } | false;
  readonly whenIdle?: boolean;
  readonly onBattery?: boolean;
}

/** `none` and `--no-…` remove a saved value. */
export const orNone = <Value>(value: Value | false): Value | null => (value === false ? null : value);

export const limitsChangeOf = (options: LimitOptions): LimitsChange => ({
  memoryBytesMax: orNone(options.memory),
  diskBytesMax: orNone(options.disk),
  upBytesPerSecond: orNone(options.up),
  downBytesPerSecond: orNone(options.down),
  hours: orNone(options.hours),
  whenIdle: orNone(options.whenIdle),
  onBattery: orNone(options.onBattery),
});
