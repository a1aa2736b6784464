/** Tool calls in a model's text, in the Hermes format: `<tool_call>{"name": …, "arguments": {…}}</tool_call>`. */
import { randomUUID } from 'node:crypto';
import type { OfferedTools } from '../requests/order.ts';

export interface Call {
  readonly id: string;
  readonly type: 'function';
  readonly function: { readonly name: string; readonly arguments: string };
}

const opening = '<tool_call>';
const closing = '</tool_call>';
const shape = /^\s*<tool_call>\s*\{\s*"name"\s*:\s*"([^"]+)"\s*,\s*"arguments"\s*:\s*(\{.*\})\s*\}\s*$/s;

/** Where calls begin in a text that is still growing, or may begin; else its length. */
export function startOfCalls(text: string): number {
  const found = text.indexOf(opening);
  if (found >= 0) return found;
  const last = text.lastIndexOf('<');
  return last >= 0 && opening.startsWith(text.slice(last)) ? last : text.length;
}

/** The arguments stay as they were written: parsing would round long numbers. */
function callIn(text: string, names: readonly string[]): Call | undefined {
  const [, name = '', json = ''] = shape.exec(text) ?? [];
  if (!names.includes(name)) return undefined;
  try {
    JSON.parse(json);
  } catch {
    return undefined;
  }
  return {
    id: `call_${randomUUID().replaceAll('-', '')}`,
    type: 'function',
    function: { name, arguments: json },
  };
}

/** None unless all of the text is complete calls of offered tools. */
export function callsIn(text: string, { names, isParallel }: OfferedTools): readonly Call[] {
  const parts = text.split(closing);
  if (parts.pop()?.trim() !== '') return [];
  const calls = parts.map((part) => callIn(part, names));
  if (!calls.every((call) => call !== undefined)) return [];
  return isParallel ? calls : calls.slice(0, 1);
}
