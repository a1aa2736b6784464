import { Refusal } from '@murmuration/web';
import type { ModelNow } from '../newest-model.ts';

/** What clients call a model: the name of its run, with hyphens for blanks. */
export const clientNameOf = (name: string): string => name.trim().replaceAll(/[\s\p{Cc}]+/gu, '-') || 'model';

/** The same with the round. */
export const fullNameOf = (name: string, { round }: Pick<ModelNow, 'round'>): string =>
  round === undefined ? name : `${name}@round-${round}`;

/**
 * Requests name the model, or a round of it. Throws `Refusal` for any other one; a round that is not the newest is gone,
 * which shows once `now` is known.
 */
export function checkName(wanted: string | undefined, name: string, now?: ModelNow): void {
  if (wanted === undefined || wanted === name) return;
  if (now ? wanted === fullNameOf(name, now) : wanted.startsWith(`${name}@round-`)) return;
  const there = now ? `, currently ${fullNameOf(name, now)}` : '';
  throw new Refusal(
    `The model ${JSON.stringify(wanted)} does not exist. Use ${JSON.stringify(name)}${there}.`,
    { status: 404, code: 'model_not_found', param: 'model' },
  );
}
