import { Findings } from '../../src/content/findings.ts';
import { once } from '../../src/encodings/chunk-reader.ts';
import { formats } from '../../src/formats/formats.ts';
import { RowCheck } from '../../src/formats/row-check.ts';
import type { Texts } from '../../src/formats/texts.ts';
import { sourceOf } from '../../src/source/source-file.ts';

interface Outline {
  /** `heading2 Winter`. A paragraph is only its text. */
  readonly blocks: readonly string[];
  readonly found: readonly string[];
}

/** What a file's reader yields, before any filter. */
export async function outlineOf(
  name: string,
  content: string | Uint8Array,
  isIncluded = false,
): Promise<Outline> {
  const bytes = Buffer.from(content);
  const file = await sourceOf({ name, head: bytes, chunks: () => once(bytes) });
  const options = { rows: new RowCheck(0), findings: new Findings(isIncluded) };
  for (const format of formats) {
    if (!(await format.matches(file, options))) continue;
    const texts = await Array.fromAsync(format.read(file, options) as AsyncIterable<Texts>);
    return {
      blocks: texts
        .flatMap(({ blocks = [] }) => blocks)
        .map(({ kind, level = '', text }) => (kind === 'paragraph' ? text : `${kind}${level} ${text}`)),
      found: options.findings.listed.map(({ what, where }) => `${what}, ${where}`),
    };
  }
  throw new Error(`No format matches ${name}.`);
}
