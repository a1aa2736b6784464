import { jsonDepthMax } from './defaults.ts';
import { LeftOut } from './errors.ts';

function exceeds(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  for (const each of Array.isArray(value) ? value : Object.values(value))
    if (exceeds(each, levels - 1)) return true;
  return false;
}

/** `JSON.parse`, but throws `LeftOut` for a value that would overflow the stack of whatever walks it. */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (text.length > 2 * jsonDepthMax && exceeds(value, jsonDepthMax))
    throw new LeftOut(`nested more than ${jsonDepthMax} deep`);
  return value;
}
