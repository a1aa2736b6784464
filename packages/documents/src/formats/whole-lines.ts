import { rowCharactersMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

/** Chunks that end with a line each, for readers that need whole ones. Throws `LeftOut` for a line without end. */
export async function* wholeLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let open: Buffer[] = [];
  let openBytes = 0;
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) {
      const second = chunk.indexOf('\n') + 1;
      yield Buffer.concat([...open, chunk.subarray(0, second)]);
      yield chunk.subarray(second, end);
      open = [];
      openBytes = 0;
    }
    if (end === chunk.length) continue;
    open.push(chunk.subarray(end));
    openBytes += chunk.length - end;
    if (openBytes > rowCharactersMax) throw new LeftOut(`a line of more than ${rowCharactersMax} bytes`);
  }
  if (openBytes > 0) yield Buffer.concat(open);
}

/** The same as strings without their line feeds, some at a time. */
export async function* linesIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<readonly string[]> {
  for await (const bytes of wholeLines(chunks))
    if (bytes.length > 0) yield bytes.toString().replace(/\n$/, '').split('\n');
}
