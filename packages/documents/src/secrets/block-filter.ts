import { type Block, textOfBlocks } from '../content/blocks.ts';
import type { Texts } from '../formats/texts.ts';
import { overlapBytes } from './defaults.ts';
import { type Filtering, filterParagraphs } from './filtering.ts';

/** Filters a file's blocks. Each part of a document is searched with the end of those before it. */
export class BlockFilter {
  readonly #filtering: Filtering;
  #context = '';
  #last: Block | undefined;
  #count = 0;

  constructor(filtering: Filtering) {
    this.#filtering = filtering;
  }

  *filter(texts: Texts, read: readonly Block[]): Generator<Texts> {
    const { bytes, isContinued = false, identity, numbers } = texts;
    const all = [this.#context, ...read.map(({ text }) => text)];
    const placeOf = (index: number) => (numbers ? `email ${numbers[0]}` : `paragraph ${this.#count + index}`);
    const filtered = filterParagraphs(
      all,
      (index) => (index > 0 ? placeOf(index) : undefined),
      this.#filtering,
    );
    const blocks = filtered
      ? read.map((block, at) => ({ ...block, text: filtered[at + 1] ?? '' })).filter(({ text }) => text)
      : read;
    const isWhole = !isContinued && this.#context === '';
    const before = this.#last;
    this.#count += read.length;
    this.#context = isContinued ? all.join('\n\n').slice(-overlapBytes) : '';
    this.#last = isContinued ? (blocks.at(-1) ?? before) : undefined;
    if (!filtered) yield texts;
    else if (blocks.length > 0 || !isWhole)
      yield {
        isContinued,
        bytes: Buffer.from(textOfBlocks(blocks, before)),
        blocks,
        ...(this.#filtering.hasUnits && { identity: identity ?? bytes.toString() }),
      };
  }
}
