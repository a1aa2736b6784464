/**
 * The file of a set: JSON lines, one for each item, after one that may say what the set is about. A set that was read
 * from differently saved files has the same bytes, and so the same name in a run.
 */
import { describeIssues } from '@murmuration/base';
import * as z from 'zod';
import { EvaluationError } from './errors.ts';
import { type EvaluationSet, itemSchemas, type SetKind } from './evaluation-set.ts';
import { createPattern } from './patterns.ts';

const aboutSchema = z.strictObject({ about: z.string() });

const bad = (problem: string, cause?: unknown): EvaluationError =>
  new EvaluationError(problem, { code: 'bad-set' }, { cause });

export function encodeSet({ about, items }: EvaluationSet): Uint8Array {
  const lines = [...(about === undefined ? [] : [{ about }]), ...items];
  return new TextEncoder().encode(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

/** Makes a set of parsed items. Throws `EvaluationError` `bad-set`, `bad-pattern`. */
export function checkedSet(
  kind: SetKind,
  items: readonly unknown[],
  { about, placeOf }: { readonly about?: string | undefined; placeOf(index: number): string },
): EvaluationSet {
  const checked = items.map((item, index) => {
    const result = itemSchemas[kind].safeParse(item);
    if (!result.success) throw bad(`${placeOf(index)}: ${describeIssues(result.error, item)}`);
    return result.data;
  });
  if (checked.length === 0) throw bad('the evaluation set is empty');
  const set = { kind, ...(about !== undefined && { about }), items: checked } as EvaluationSet;
  if (set.kind === 'prompts')
    for (const [index, { must, mustNot }] of set.items.entries())
      for (const pattern of [...must, ...mustNot])
        try {
          createPattern(pattern);
        } catch (cause) {
          const { message } = cause as Error;
          throw new EvaluationError(`${placeOf(index)}: ${message}`, { code: 'bad-pattern' }, { cause });
        }
  return set;
}

function parsed(line: string, place: string): unknown {
  try {
    return JSON.parse(line);
  } catch (cause) {
    throw bad(`${place} is invalid JSON`, cause);
  }
}

/** Reads what `encodeSet` wrote. Throws `EvaluationError` `bad-set`, `bad-pattern`. */
export function decodeSet(kind: SetKind, bytes: Uint8Array): EvaluationSet {
  const lines = new TextDecoder().decode(bytes).trimEnd().split('\n');
  const values = lines.map((line, index) => parsed(line, `line ${index + 1}`));
  const first = aboutSchema.safeParse(values[0]);
  const skipped = first.success ? 1 : 0;
  return checkedSet(kind, values.slice(skipped), {
    about: first.data?.about,
    placeOf: (index) => `line ${index + skipped + 1}`,
  });
}
