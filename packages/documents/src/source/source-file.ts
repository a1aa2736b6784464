import { extname } from 'node:path';
import { MiB } from '@murmuration/base';
import { probeBytes } from '../defaults.ts';
import { once } from '../encodings/chunk-reader.ts';
import { decode, decodeText, isText, withoutCutLetter } from '../encodings/decode-text.ts';
import { TooLong } from '../errors.ts';

/** Bytes of a file, or the text in them, as long as they may be. */
export interface Content {
  /** From the beginning to the end, each time anew. */
  chunks(): AsyncIterable<Buffer>;
  /** All in one piece. Throws `LeftOut` where that is more than so many bytes. */
  whole(bytesMax: number): Promise<Buffer>;
}

/** Text in whatever encoding, as UTF-8 with lines that end with `\n`. */
export interface TextContent extends Content {
  /** How it begins, for about `probeBytes`. */
  readonly beginning: string;
  /** The encoding, where it was guessed; known once the text is read, so never for a file that is read as bytes. */
  readonly guess: string | undefined;
}

/** A file that any part can be read of. */
export interface Parts {
  readonly size: number;
  read(start: number, end: number): Promise<Buffer>;
}

/** A file as the formats see it. */
export interface SourceFile extends Content {
  /** Without folders. */
  readonly name: string;
  /** Its absolute path, where it is known. */
  readonly folder: string | undefined;
  /** Lower case, with its dot. */
  readonly extension: string;
  /** The first `probeBytes`. */
  readonly head: Buffer;
  /** From a byte, or the beginning, to the end; each time anew. */
  chunks(start?: number): AsyncIterable<Buffer>;
  /** Absent for packed files, which are read from the beginning to the end only. */
  readonly parts: Parts | undefined;
  /** Absent if the bytes are no text. */
  readonly text: TextContent | undefined;
}

async function gather(chunks: AsyncIterable<Buffer>, bytesMax: number): Promise<Buffer> {
  const all: Buffer[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > bytesMax) throw new TooLong(`too large to read at once (over ${bytesMax / MiB} MiB)`);
    all.push(chunk);
  }
  return all.length === 1 ? (all[0] as Buffer) : Buffer.concat(all);
}

function contentOf(chunks: Content['chunks']): Content {
  let all: Promise<Buffer> | undefined;
  return {
    chunks,
    whole(bytesMax) {
      all ??= gather(chunks(), bytesMax);
      return all;
    },
  };
}

async function textOf(head: Buffer, content: Content): Promise<TextContent> {
  let guess: string | undefined;
  const onGuess = (name: string): void => {
    guess = name;
  };
  let isRead = false;
  const isAll = head.length < probeBytes;
  const beginning = isAll ? await decodeText(head, onGuess) : await decodeText(withoutCutLetter(head));
  return {
    ...contentOf(() => {
      isRead = true;
      return isAll ? once(beginning) : decode(content.chunks(), onGuess);
    }),
    beginning: beginning.toString(),
    get guess() {
      return isRead ? guess : undefined;
    },
  };
}

export interface SourceInit {
  readonly name: string;
  readonly folder?: string | undefined;
  readonly head: Buffer;
  readonly parts?: Parts;
  chunks(start?: number): AsyncIterable<Buffer>;
}

export async function sourceOf({ name, folder, head, parts, chunks }: SourceInit): Promise<SourceFile> {
  const content = contentOf(chunks);
  return {
    ...content,
    chunks,
    name,
    folder,
    extension: extname(name).toLowerCase(),
    head,
    parts,
    text: isText(head) ? await textOf(head, content) : undefined,
  };
}
