/** The flags of settings that are no number, choice or plain text. */

import { existsSync } from 'node:fs';
import {
  classesSchema,
  type PixelRange,
  type Preparation,
  pixelRangeSchema,
  preparations,
  type RunConfigInput,
} from '@murmuration/base';
import { type ChosenSet, classWeightRange, type NamedWeights, type SettingName } from '@murmuration/run';
import { InvalidArgumentError } from 'commander';
import { mayHaveLostCommas, quoteLists, restoringCommas } from '../words/comma-lists.ts';
import { collect, collectAddresses, guaranteeOf, shortText } from './options.ts';
import { parseLoss, parseTrainable } from './training-specs.ts';

function partShare(text: string): number {
  const share = text.endsWith('%') ? Number(text.slice(0, -1)) / 100 : Number(text);
  if (share >= 0.05 && share <= 0.95) return share;
  throw new InvalidArgumentError('Expected a share from 5% to 95%, such as 60%.');
}

export function parseClassWeights(text: string): NamedWeights | 'balanced' {
  if (text.trim().toLowerCase() === 'balanced') return 'balanced';
  const { min, max } = classWeightRange;
  return text.split(',').map((part) => {
    const [, name, number] = /^(.+)=([^=]+)$/su.exec(part.trim()) ?? [];
    const weight = Number(number);
    if (name !== undefined && weight >= min && weight <= max) return [name, weight];
    throw new InvalidArgumentError(
      `Expected balanced, or CLASS=WEIGHT,… with weights from ${min} to ${max}, such as sick=9.`,
    );
  });
}

/** A unit that nobody names is any. */
function askedPrivacy(text: string): NonNullable<RunConfigInput['privacy']> {
  if (text === 'optional') return { asked: null };
  const { unit, ...asked } = guaranteeOf(text);
  return { asked: /(^|[,\s])unit\s*=/.test(text) ? { ...asked, unit } : asked };
}

export function classNames(text: string): string[] {
  // Names may have spaces, so only two words can do without their comma.
  const names = text.split(/^[^, ]+ [^, ]+$/.test(text) ? ' ' : ',');
  const { data } = classesSchema.safeParse(names.map((name) => name.trim()));
  if (data) return data;
  const advice = mayHaveLostCommas(text) ? ` ${quoteLists}` : '';
  throw new InvalidArgumentError(`Expected two or more different names, separated by commas.${advice}`);
}

function preparationsOf(text: string): readonly Preparation[] {
  const words = text.split(',').map((word) => word.trim());
  const known = words.map((word) => preparations.find((name) => name === word));
  if (known.includes(undefined) || new Set(words).size < words.length)
    throw new InvalidArgumentError(
      `expected some of ${preparations.join(',')}, each once, got ${JSON.stringify(text)}`,
    );
  return known as Preparation[];
}

/** A set, and behind a colon its limit: `arc.jsonl:40%`, `novel.txt:2.5`. */
export function collectSets(text: string, earlier: readonly ChosenSet[] = []): readonly ChosenSet[] {
  const [, path = '', limit = ''] = /^(.+):([^\\/]*)$/su.exec(text) ?? [];
  if (path === '' || existsSync(text)) return [...earlier, { path: text }];
  const [, number, percent] = /^(\d+(?:\.\d+)?)(%?)$/u.exec(limit) ?? [];
  if (number === undefined)
    throw new InvalidArgumentError(
      `The limit after the colon must be a number or a percentage, such as 2.5 or 95%, got ${JSON.stringify(limit)}.`,
    );
  return [...earlier, { path, limit: percent ? `${Number(number)}%` : Number(number) }];
}

function parsePixelRange(text: string): PixelRange {
  // PowerShell passes an unquoted list with spaces.
  const [min, max, ...more] = text
    .trim()
    .split(/\s*,\s*|\s+/)
    .map((part) => (part ? Number(part) : Number.NaN));
  const { data } = pixelRangeSchema.safeParse(text === 'per-image' ? text : { min, max });
  if (data && more.length === 0) return data;
  throw new InvalidArgumentError('Expected two rising numbers, such as 0,4095, or per-image.');
}

export const settingParsers: Partial<Record<SettingName, (text: string, earlier: never) => unknown>> = {
  train: parseTrainable,
  name: shortText(64),
  address: collectAddresses,
  parts: partShare,
  texts: collect,
  classes: classNames,
  classWeights: parseClassWeights,
  pixelRange: parsePixelRange,
  loss: parseLoss,
  founder: collect,
  spare: collect,
  askPrivacy: askedPrivacy,
  before: restoringCommas(preparationsOf),
  evaluation: collectSets,
};
