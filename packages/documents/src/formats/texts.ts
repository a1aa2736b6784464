import type { Block } from '../content/blocks.ts';
import type { Conversation } from '../conversations/turns.ts';
import { batchBytes } from '../defaults.ts';
import type { ChatSpeakers, TextPiece } from '../text-taker.ts';

export type Described = Omit<TextPiece, 'bytes' | 'isContinued' | 'unit'>;

/** Texts of a file, one after another in one piece of memory. */
export interface Texts {
  /** One byte, a line feed, stands between two texts and belongs to neither. */
  readonly bytes: Buffer;
  /** Where each text ends, if there are several. */
  readonly ends?: readonly number[];
  /** The last one goes on with the next bytes. */
  readonly isContinued?: boolean;
  /** Who says what, for each text that is a conversation; and the identity of each that was changed. */
  readonly turns?: ReadonlyMap<number, Described>;
  /** Whose each text is, where people named a field for that. */
  readonly units?: readonly (string | undefined)[];
  /** Which record of the file each text is, from 1. */
  readonly numbers?: readonly number[];
  /** Only with a single text, or a part of one: `bytes` is their `textOfBlocks`. */
  readonly blocks?: readonly Block[];
  /** Only with a single text, or a part of one: as `TextPiece.identity`. */
  readonly identity?: string;
  /** Of a chat export. */
  readonly speakers?: ChatSpeakers;
}

const lineFeed = 10;
/** The most that UTF-8 takes for a unit of a string. */
const unitBytesMax = 3;

type Added = Pick<Conversation, 'turns' | 'identity'> &
  Pick<TextPiece, 'sharesIdentity' | 'group' | 'unit'> & { readonly number?: number };

/** Puts short texts together. */
export class TextBatch {
  #bytes = Buffer.alloc(0);
  #size = 0;
  /** The next batch will need as much room. */
  #lastSize = 0;
  #ends: number[] = [];
  #turns = new Map<number, Described>();
  #units: (string | undefined)[] = [];
  #numbers: number[] = [];

  /** Text without anything but white space is none. */
  add(text: string, { turns, identity, sharesIdentity, group, unit, number }: Added = {}): void {
    if (!/\S/.test(text)) return;
    const normal = text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
    const start = this.#ends.length === 0 ? 0 : this.#size + 1;
    this.#reserve(start + unitBytesMax * normal.length);
    if (start > 0) this.#bytes[this.#size] = lineFeed;
    this.#size = start + this.#bytes.write(normal, start);
    if (turns)
      this.#turns.set(this.#ends.length, {
        turns,
        ...(identity !== undefined && { identity, ...(sharesIdentity && { sharesIdentity }) }),
        ...(group !== undefined && { group }),
      });
    if (unit !== undefined) this.#units[this.#ends.length] = unit;
    if (number !== undefined) this.#numbers.push(number);
    this.#ends.push(this.#size);
  }

  get isFull(): boolean {
    return this.#size >= batchBytes;
  }

  get isEmpty(): boolean {
    return this.#ends.length === 0;
  }

  /** Its texts; afterwards it has none. */
  take(): Texts {
    const texts = {
      bytes: this.#bytes.subarray(0, this.#size),
      ends: this.#ends,
      turns: this.#turns,
      numbers: this.#numbers,
      ...(this.#units.length > 0 && { units: this.#units }),
    };
    this.#lastSize = Math.min(this.#bytes.length, 2 * this.#size);
    this.#bytes = Buffer.alloc(0);
    this.#size = 0;
    this.#ends = [];
    this.#turns = new Map();
    this.#units = [];
    this.#numbers = [];
    return texts;
  }

  #reserve(size: number): void {
    if (size <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(size, 2 * this.#bytes.length, this.#lastSize));
    this.#bytes.copy(larger, 0, 0, this.#size);
    this.#bytes = larger;
  }
}
