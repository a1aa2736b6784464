import { Refusal } from '@murmuration/system/web';
import type { ReadyModel } from '../../use/newest-model.ts';

/** What clients call a model: the name of its run, with hyphens for blanks. */
export const clientNameOf = (name: string): string => name.trim().replaceAll(/[\s\p{Cc}]+/gu, '-') || 'model';

/** The same with the part and the round. */
export const fullNameOf = (name: string, { part, round }: Pick<ReadyModel, 'part' | 'round'>): string =>
  `${name}${part === undefined ? '' : `:${part}`}${round === undefined ? '' : `@round-${round}`}`;

/** The model's name, and that with each of its parts. */
export const namesOf = (name: string, parts: readonly string[] = []): readonly string[] => [
  name,
  ...parts.map((part) => fullNameOf(name, { part })),
];

/** The part that a request names. */
export const partIn = (wanted: string | undefined, name: string): string | undefined =>
  wanted?.startsWith(`${name}:`) ? wanted.slice(name.length + 1).replace(/@round-.*/s, '') : undefined;

/**
 * Requests name the model or a part of it, or a round of that. Throws `Refusal` for any other one; a round that is not the
 * newest is gone, which shows once `now` is known.
 */
export function checkName(wanted: string | undefined, names: readonly string[], now?: ReadyModel): void {
  const [name = ''] = names;
  if (wanted === undefined || names.includes(wanted)) return;
  if (now ? wanted === fullNameOf(name, now) : names.some((each) => wanted.startsWith(`${each}@round-`)))
    return;
  const there = now ? `, currently ${fullNameOf(name, now)}` : '';
  const known = names.map((each) => JSON.stringify(each)).join(' or ');
  throw new Refusal(`The model ${JSON.stringify(wanted)} does not exist. Use ${known}${there}.`, {
    status: 404,
    code: 'model_not_found',
    param: 'model',
  });
}
