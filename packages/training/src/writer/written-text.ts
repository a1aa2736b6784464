/**
 * What tokens say, as they come. A token may be a part of a character, and what one stands for may depend on the one
 * before. So text is told when its last character is whole, and when it cannot be the beginning of a text at which
 * writing ends.
 */
import type { Tokenizer } from '@murmuration/tokenizer';

/** What stands for bytes that are no UTF-8, or not yet. */
const unfinished = '\ufffd';

/** After so many tokens without a whole character there is none. */
const waitedMax = 32;

const sizeOf = (text: string): number => Buffer.byteLength(text.replaceAll(unfinished, '?'));

export class WrittenText {
  readonly #tokenizer: Pick<Tokenizer, 'decode'>;
  readonly #stops: readonly string[];
  readonly #onText: (piece: string) => void;
  readonly #tokens: number[] = [];
  /** Tokens from `#from` on are decoded together; those before `#settled` are told. */
  #from = 0;
  #settled = 0;
  #settledBytes = 0;
  /** Characters that are told of what follows. */
  #given = 0;
  /** Perhaps the beginning of a stop. */
  #held = '';
  text = '';
  isStopped = false;
  /** Of all that was written; what is no UTF-8 counts as one. */
  bytes = 0;

  constructor(
    tokenizer: Pick<Tokenizer, 'decode'>,
    stops: readonly string[],
    onText: (piece: string) => void,
  ) {
    this.#tokenizer = tokenizer;
    this.#stops = stops;
    this.#onText = onText;
  }

  add(token: number): void {
    this.#tokens.push(token);
    this.#read(false);
  }

  /** Nothing more comes. */
  end(): void {
    if (!this.isStopped) this.#read(true);
  }

  #read(isLast: boolean): void {
    const before = this.#tokenizer.decode(this.#tokens.slice(this.#from, this.#settled));
    const newer = this.#tokenizer.decode(this.#tokens.slice(this.#from)).slice(before.length);
    const waited = this.#tokens.length - this.#settled;
    const isWhole = isLast || !newer.endsWith(unfinished) || waited > waitedMax;
    const told = isWhole ? newer : newer.slice(0, -1);
    const piece = told.slice(this.#given);
    this.bytes = this.#settledBytes + sizeOf(newer);
    this.#given = told.length;
    if (isWhole) {
      this.#from = this.#settled;
      this.#settled = this.#tokens.length;
      this.#settledBytes = this.bytes;
      this.#given = 0;
    }
    this.#tell(piece, isLast);
  }

  #tell(piece: string, isLast: boolean): void {
    const all = this.#held + piece;
    const found = this.#stops.map((stop) => all.indexOf(stop)).filter((at) => at >= 0);
    this.isStopped = found.length > 0;
    const end = this.isStopped ? Math.min(...found) : all.length - (isLast ? 0 : this.#begun(all));
    this.#held = all.slice(end);
    const told = all.slice(0, end);
    if (told === '') return;
    this.text += told;
    this.#onText(told);
  }

  /** How many of the last characters may be the beginning of a stop. */
  #begun(text: string): number {
    return Math.max(
      0,
      ...this.#stops.map((stop) => {
        let length = Math.min(stop.length - 1, text.length);
        while (length > 0 && !text.endsWith(stop.slice(0, length))) length--;
        return length;
      }),
    );
  }
}
