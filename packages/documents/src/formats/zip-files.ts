import { unzipSync } from 'fflate';
import { documentBytesMax, unpackedBytesMax } from '../defaults.ts';
import { decodeText } from '../encodings/decode-text.ts';
import { LeftOut } from '../errors.ts';
import type { SourceFile } from '../source/source-file.ts';

const isZip = ({ head }: SourceFile): boolean => head.toString('latin1', 0, 4) === 'PK\x03\x04';

/** The first file in documents. A zip that is too large and begins with another one is an archive. */
const isDocument = ({ head }: SourceFile): boolean =>
  /^(mimetype|\[Content_Types\]|_rels\/|docProps\/|word\/|xl\/|ppt\/|META-INF\/)/.test(
    head.toString('latin1', 30, 60),
  );

async function wholeZip(file: SourceFile): Promise<Buffer | undefined> {
  try {
    return await file.whole(documentBytesMax);
  } catch (error) {
    if (error instanceof LeftOut && !isDocument(file)) return undefined;
    throw error;
  }
}

/**
 * The names of the files in a zip; none if it is no zip, or an archive that is too large or damaged. Throws `LeftOut`
 * for a damaged document.
 */
export async function namesInZip(file: SourceFile): Promise<readonly string[]> {
  const names: string[] = [];
  const bytes = isZip(file) ? await wholeZip(file) : undefined;
  if (!bytes) return names;
  try {
    unzipSync(bytes, {
      filter({ name }) {
        names.push(name);
        return false;
      },
    });
  } catch {
    if (isDocument(file)) throw new LeftOut('a damaged document: it may be truncated, so copy it again');
    return [];
  }
  return names;
}

/**
 * Unpacks the files whose names are wanted, as text. They cannot be longer than the zip says, and that is checked
 * before they are unpacked. Throws `LeftOut` for too much.
 */
export async function readZip(
  file: SourceFile,
  isWanted: (name: string) => boolean,
): Promise<ReadonlyMap<string, string>> {
  let size = 0;
  const files = unzipSync(await file.whole(documentBytesMax), {
    filter({ name, originalSize }) {
      if (!isWanted(name)) return false;
      size += originalSize;
      if (size > unpackedBytesMax) throw new LeftOut(`more than ${unpackedBytesMax} bytes when unpacked`);
      return true;
    },
  });
  const texts = new Map<string, string>();
  for (const [name, content] of Object.entries(files))
    texts.set(name, (await decodeText(Buffer.from(content))).toString());
  return texts;
}
