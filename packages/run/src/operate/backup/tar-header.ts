/**
 * The headers of a tar archive (POSIX ustar), for plain files with short names. The seal covers their exact bytes, and
 * a reader accepts no others; `tar-stream` writes other bytes and does not expose those that it reads.
 */

export interface TarEntry {
  /** At most 99 bytes of ASCII. */
  readonly name: string;
  readonly size: number;
  readonly seconds: number;
}

export const tarBlockBytes = 512;

const [sizeAt, secondsAt, sumAt] = [124, 136, 148];
/** Eleven octal digits. Longer files have their size in binary, as GNU tar and all others read it. */
const octalMax = 8 ** 11 - 1;
const binaryMark = 0x80;

/** Bytes after a file, up to the next header. */
export const paddingAfter = (size: number): number =>
  (tarBlockBytes - (size % tarBlockBytes)) % tarBlockBytes;

export function tarHeader({ name, size, seconds }: TarEntry): Uint8Array {
  const header = Buffer.alloc(tarBlockBytes);
  const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, '0')}\0`;
  header.write(name, 0, 'latin1');
  header.write(octal(0o600, 7) + octal(0, 7) + octal(0, 7), 100, 'latin1');
  if (size <= octalMax) header.write(octal(size, 11), sizeAt, 'latin1');
  else {
    header[sizeAt] = binaryMark;
    header.writeBigUInt64BE(BigInt(size), sizeAt + 4);
  }
  header.write(octal(seconds, 11), secondsAt, 'latin1');
  header.write('        0', sumAt, 'latin1');
  header.write('ustar\x0000', 257, 'latin1');
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${octal(sum, 6)} `, sumAt, 'latin1');
  return new Uint8Array(header);
}

/** What a header says; `undefined` for anything that `tarHeader` does not write. */
export function readTarHeader(bytes: Uint8Array): TarEntry | undefined {
  const header = Buffer.from(bytes);
  const textAt = (start: number, length: number): string =>
    header.toString('latin1', start, start + length).replace(/\0.*$/s, '');
  const size =
    header[sizeAt] === binaryMark
      ? Number(header.readBigUInt64BE(sizeAt + 4))
      : Number.parseInt(textAt(sizeAt, 12), 8);
  const entry = { name: textAt(0, 100), size, seconds: Number.parseInt(textAt(secondsAt, 12), 8) };
  const isOurs =
    Number.isSafeInteger(entry.size) &&
    Number.isSafeInteger(entry.seconds) &&
    header.equals(tarHeader(entry));
  return isOurs ? entry : undefined;
}
