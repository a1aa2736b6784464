/** Blocks as the texts of a file. Under privacy they carry the released text as their identity. */
import type { Parser } from 'htmlparser2';
import { type Block, textOfBlocks } from '../content/blocks.ts';
import { batchBytes, markupBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { type ReleasedParser, ReleasedText } from '../identity/released-text.ts';
import type { TextContent } from '../source/source-file.ts';
import { BlockBuilder } from '../structure/block-builder.ts';
import type { FormatOptions } from './format.ts';
import type { Texts } from './texts.ts';

/** Throws `LeftOut` without blocks. */
export function wholeText(
  blocks: readonly Block[],
  { units }: FormatOptions,
  released?: () => string,
): Texts {
  if (blocks.length === 0) throw new LeftOut('a document without text', { code: 'no-text' });
  const identity = (units && released?.()) ?? '';
  return { bytes: Buffer.from(textOfBlocks(blocks)), blocks, ...(/\S/.test(identity) && { identity }) };
}

/** The lines of rising positions in a text, of which only the last part is kept. */
class LineCounter {
  length = 0;
  #rest = '';
  #line = 1;

  add(part: string): void {
    this.lineAt(this.length);
    this.#rest = part;
    this.length += part.length;
  }

  lineAt(position: number): number {
    const passed = this.#rest.slice(0, Math.max(position - this.length + this.#rest.length, 0));
    for (let at = passed.indexOf('\n'); at >= 0; at = passed.indexOf('\n', at + 1)) this.#line++;
    this.#rest = this.#rest.slice(passed.length);
    return this.#line;
  }
}

/** Markup of any size, part by part. Throws `LeftOut` for a tag or comment without end, and without blocks. */
export async function* streamedText(
  text: TextContent,
  { findings, units }: FormatOptions,
  parserOf: (builder: BlockBuilder) => Parser,
  releasedParser: ReleasedParser,
  revised = (blocks: readonly Block[]) => blocks,
): AsyncGenerator<Texts> {
  const lines = new LineCounter();
  const builder = new BlockBuilder(findings, () => `line ${lines.lineAt(parser.startIndex)}`);
  const parser: Parser = parserOf(builder);
  const released = units && new ReleasedText(releasedParser);
  const decoder = new TextDecoder();
  let last: Block | undefined;
  function* partOf(blocks: readonly Block[], identity: string | undefined): Generator<Texts> {
    if (blocks.length === 0 && !identity) return;
    const bytes = Buffer.from(textOfBlocks(blocks, last));
    last = blocks.at(-1) ?? last;
    yield { bytes, blocks, isContinued: true, ...(identity !== undefined && { identity }) };
  }
  let identity = released && '';
  for await (const chunk of text.chunks()) {
    const markup = decoder.decode(chunk, { stream: true });
    lines.add(markup);
    parser.write(markup);
    if (lines.length - parser.endIndex > markupBytesMax) throw new LeftOut('an unclosed tag or comment');
    if (released) identity += released.write(markup);
    // A page of ordinary size is revised as a whole.
    if (lines.length < batchBytes) continue;
    yield* partOf(revised(builder.take()), identity);
    identity = released && '';
  }
  parser.end();
  yield* partOf(revised(builder.end()), released && identity + released.end());
  if (!last) throw new LeftOut('a page without text', { code: 'no-text' });
}
