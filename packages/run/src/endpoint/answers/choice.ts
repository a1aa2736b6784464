import type { ScoredToken } from '@murmuration/training';
import type { Order } from '../requests/order.ts';
import { type Call, callsIn, startOfCalls } from './tool-calls.ts';

/** With the code points of the tokens before it. */
export interface PlacedToken extends ScoredToken {
  readonly offset: number;
}

/** A choice, or a part of one. */
export interface Piece {
  readonly text: string;
  readonly reasoning?: string | undefined;
  /** Absent unless log probabilities were asked for. */
  readonly tokens: readonly PlacedToken[] | undefined;
  readonly calls: readonly Call[];
}

/** What has been written of one choice and not yet sent. */
export class Choice {
  readonly #order: Pick<Order, 'tools' | 'logprobs'>;
  #text: string;
  #tokens: PlacedToken[] = [];
  #offset = 0;

  constructor(order: Pick<Order, 'tools' | 'logprobs'>, echo: string) {
    this.#order = order;
    this.#text = echo;
  }

  addText(text: string): void {
    this.#text += text;
  }

  addToken(token: ScoredToken): void {
    this.#tokens.push({ ...token, offset: this.#offset });
    this.#offset += [...token.text].length;
  }

  /** The text that cannot be part of a tool call, if there is any. */
  takeText(): Piece | undefined {
    const end = this.#order.tools ? startOfCalls(this.#text) : this.#text.length;
    return end === 0 ? undefined : this.#take(end, []);
  }

  /** All that is left of a finished choice. */
  takeRest(): Piece {
    const { tools } = this.#order;
    const start = startOfCalls(this.#text);
    const calls = tools ? callsIn(this.#text.slice(start), tools) : [];
    return this.#take(calls.length > 0 ? start : this.#text.length, calls);
  }

  #take(end: number, calls: readonly Call[]): Piece {
    const piece = { text: this.#text.slice(0, end), tokens: this.#order.logprobs && this.#tokens, calls };
    this.#text = this.#text.slice(end);
    this.#tokens = [];
    return piece;
  }
}
