/** `--loss` and `--train`: a kind, and settings behind a colon, as in `lora:r=8,targets=q_proj,v_proj`. */

import type { LossSettings, Trainable } from '@murmuration/graph';
import { badOption, type CliError } from '@murmuration/system/command';
import { restoringCommas } from '../words/comma-lists.ts';

const invalid = (option: string, expected: string, got: string): CliError =>
  badOption(`Invalid ${option} ${JSON.stringify(got)}: expected ${expected}.`);

/** The kind, and the values by key. What has no key belongs to the key before it, or to the empty one; `mask` has no value. */
function parseSpec(option: string, text: string) {
  const [kind = '', rest] = text.split(/:(.*)/s);
  const settings = new Map<string, readonly string[]>();
  let key = '';
  for (const part of rest?.split(',') ?? []) {
    const [, named = key, value = ''] = /^(?:([^=]+)=)?(.*)$/s.exec(part) ?? [];
    key = named;
    if (value === '') throw invalid(option, `a value after ${key || ':'}`, text);
    if (option === '--loss' && kind !== 'output' && part === 'mask') settings.set(part, []);
    else settings.set(key, [...(settings.get(key) ?? []), value]);
  }

  function one(key: string): string | undefined {
    const values = settings.get(key);
    if (values && values.length !== 1) throw invalid(option, `one value for ${key}`, text);
    return values?.[0];
  }

  function number(key: string): number | undefined {
    const value = one(key);
    if (value === undefined) return undefined;
    if (value.trim() !== '' && Number.isFinite(Number(value))) return Number(value);
    throw invalid(option, `a number for ${key}`, value);
  }

  function allow(keys: readonly string[], expected = `${kind} with settings ${keys.join(', ')}`): void {
    if (!new Set(settings.keys()).isSubsetOf(new Set(keys))) throw invalid(option, expected, text);
  }

  return { kind, settings, one, number, allow };
}

const given = (settings: object): object =>
  Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));

/**
 * `output`, `output:NAME`, `cross-entropy:smoothing=0.1,ignore=-100,axis=1,output=NAME,mask`, `mse:…`, `bce:…` (both
 * with `output=` and `mask`). Throws `CliError` `bad-option`.
 */
function lossOf(text: string): LossSettings {
  const { kind, settings, one, number, allow } = parseSpec('--loss', text);
  if (kind === 'output') {
    allow([''], 'output or output:NAME');
    return { kind, ...given({ output: one('') }) };
  }
  if (kind !== 'cross-entropy' && kind !== 'mse' && kind !== 'bce')
    throw invalid('--loss', 'output, cross-entropy, mse or bce', text);
  allow([...(kind === 'cross-entropy' ? ['smoothing', 'ignore', 'axis'] : []), 'output', 'mask']);
  const ofClasses = {
    axis: number('axis'),
    labelSmoothing: number('smoothing'),
    ignoreIndex: number('ignore'),
  };
  if (settings.get('mask')?.length) throw invalid('--loss', 'mask without a value', text);
  return { kind, ...given({ output: one('output'), mask: settings.has('mask'), ...ofClasses }) };
}

/** Of adapters, unless said otherwise. */
const rankDefault = 8;

/** `all`, `names:PATTERN,…`, `lora`, `lora:r=8,alpha=16,targets=PATTERN,…`. Throws `CliError` `bad-option`. */
function trainableOf(text: string): Trainable {
  const { kind, settings, number, allow } = parseSpec('--train', text);
  switch (kind) {
    case 'all':
      allow([], 'all');
      return { kind };
    case 'names': {
      const patterns = settings.get('');
      if (!patterns || settings.size > 1) throw invalid('--train', 'names:PATTERN,…', text);
      return { kind: 'pattern', patterns };
    }
    case 'lora':
      allow(['r', 'alpha', 'targets']);
      return {
        kind,
        rank: number('r') ?? rankDefault,
        ...given({ alpha: number('alpha'), targets: settings.get('targets') }),
      };
    default:
      throw invalid('--train', 'all, names:PATTERN,… or lora', text);
  }
}

export const parseLoss: typeof lossOf = restoringCommas(lossOf);
export const parseTrainable: typeof trainableOf = restoringCommas(trainableOf);
