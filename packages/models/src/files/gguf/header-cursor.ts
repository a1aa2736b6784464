import { headerBytesMax, stretchBytes } from '../../defaults.ts';
import { cutError, damagedError, type FileBytes } from '../storage/file-bytes.ts';

/**
 * Reads a header from its start to its end, never beyond the file. Not `@huggingface/gguf`: it drops the byte order mark of
 * a token, which then equals another one, and reads zeros beyond the end of a truncated file.
 */
export class HeaderCursor {
  /** Bytes that are read. */
  position = 0;
  private readonly file: FileBytes;
  /** Some of Gemma's tokens begin with a byte order mark. */
  private readonly text = new TextDecoder('utf-8', { ignoreBOM: true });
  /** The bytes that are in memory, and the same for numbers. */
  private stretch = new Uint8Array(0);
  private view = new DataView(this.stretch.buffer);
  private stretchStart = 0;

  constructor(file: FileBytes) {
    this.file = file;
  }

  uint32(): number {
    return this.number(4, (view, at) => view.getUint32(at, true));
  }

  /** A count or a place. */
  size(): number {
    const size = this.number(8, (view, at) => Number(view.getBigUint64(at, true)));
    if (size <= Number.MAX_SAFE_INTEGER) return size;
    throw damagedError(this.file.path, `expected a size at byte ${this.position - 8}, got ${size}`);
  }

  string(): string {
    const length = this.size();
    const at = this.take(length);
    return this.text.decode(this.stretch.subarray(at, at + length));
  }

  /** What `read` makes of the next bytes. */
  number<Value>(bytes: number, read: (view: DataView, at: number) => Value): Value {
    const at = this.take(bytes);
    return read(this.view, at);
  }

  /** Throws unless the file has so many elements of so many bytes at least. */
  expect(count: number, elementBytes: number): void {
    this.checkEnd(this.position + count * elementBytes);
  }

  /** Goes on by so many bytes, and says where in the stretch they are. */
  private take(length: number): number {
    const end = this.position + length;
    if (end > this.stretchStart + this.stretch.length) this.load(length);
    const at = this.position - this.stretchStart;
    this.position = end;
    return at;
  }

  private load(length: number): void {
    this.checkEnd(this.position + length);
    const rest = this.file.size - this.position;
    this.stretch = new Uint8Array(Math.min(Math.max(length, stretchBytes), rest));
    this.view = new DataView(this.stretch.buffer);
    this.stretchStart = this.position;
    this.file.read(this.position, this.stretch);
  }

  private checkEnd(end: number): void {
    if (end > this.file.size) throw cutError(this.file.path, end, this.file.size);
    if (end > headerBytesMax)
      throw damagedError(this.file.path, `expected a header of at most ${headerBytesMax} bytes, got ${end}`);
  }
}
