import { invalidValue, Refusal } from '@murmuration/system/web';
import type { z } from 'zod';
import { quotedCharactersMax } from '../defaults.ts';
import { checkNesting } from './nesting.ts';
import { refuseUnsupported } from './unsupported.ts';

/** A path as OpenAI writes it: `messages[0].content`. */
const nameOf = (path: readonly PropertyKey[]): string =>
  path
    .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
    .join('')
    .slice(1);

function quote(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > quotedCharactersMax ? `${text.slice(0, quotedCharactersMax)}…` : text;
}

const valueAt = (request: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>((value, part) => (value as Record<PropertyKey, unknown> | undefined)?.[part], request);

/** The fields of a request. Throws `Refusal` that names the first one that is wrong, and what was expected. */
export function readFields<Schema extends z.ZodObject>(schema: Schema, request: unknown): z.infer<Schema> {
  checkNesting(request, 'The request body');
  const { success, data, error } = schema.safeParse(request);
  if (success) {
    refuseUnsupported(request as Record<string, unknown>, schema.shape);
    return data;
  }
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  if (path.length === 0)
    throw new Refusal(`The request body must be a JSON object, got ${quote(request)}.`, { status: 400 });
  throw invalidValue(nameOf(path), `${message}, got ${quote(valueAt(request, path))}`);
}
