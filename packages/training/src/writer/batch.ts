/**
 * Continuous batching. Texts queue in arrival order, and the first ones that fit together get a slot in the KV cache. Each
 * turn reads some prompt tokens, one text at a time, and then the next token of all other texts in one pass. When texts
 * outgrow the cache, the newest lose their slots and are read again later. The oldest text always runs.
 */
import { readAtOnceMax, spareTokens } from './defaults.ts';
import type { KeptDecoder, Tensors } from './kept-decoder.ts';
import { KeptMemory, slotBytes } from './kept-memory.ts';

export interface BatchLimits {
  readonly texts: number;
  /** Of the KV cache. */
  readonly bytes: number;
  /** A longer text runs alone. */
  readonly tokens: number;
}

export interface BatchedText {
  /** Appends tokens, and resolves to the logits after them. One call at a time. */
  read(tokens: readonly number[]): Promise<Float32Array>;
  /** Frees its slot. A pending `read` rejects with the reason. */
  end(reason: unknown): void;
}

interface Text {
  readonly adapters: Tensors;
  readonly tokens: number[];
  /** How many of them came with the first `read`, and how many the KV cache has. */
  prompted: number;
  cached: number;
  logits?: PromiseWithResolvers<Float32Array>;
}

const unread = ({ tokens, cached }: Text): number => tokens.length - cached;
const isDecoding = (text: Text): boolean => text.cached >= text.prompted && unread(text) === 1;

/** Tokens of its prompt that a text can copy from another. It leaves no piece of one token, which would round differently. */
function sharedLength(text: Text, other: Text): number {
  const most = Math.min(text.prompted - 2, other.prompted - 1, other.cached);
  let length = 0;
  while (length < most && text.tokens[length] === other.tokens[length]) length++;
  return length - (length % 2);
}

export class Batch {
  readonly #decoder: KeptDecoder;
  readonly #limits: BatchLimits;
  readonly #queue = new Set<Text>();
  readonly #slots: Text[] = [];
  #memory: KeptMemory;
  #working: Promise<void> | undefined;

  constructor(decoder: KeptDecoder, limits: BatchLimits) {
    this.#decoder = decoder;
    this.#limits = limits;
    this.#memory = new KeptMemory(decoder.parts, 0, 0);
  }

  add(adapters: Tensors): BatchedText {
    const text: Text = { adapters, tokens: [], prompted: 0, cached: 0 };
    return {
      read: async (tokens) => {
        if (tokens.length === 0) return new Float32Array();
        for (const token of tokens) text.tokens.push(token);
        text.prompted ||= tokens.length;
        text.logits = Promise.withResolvers();
        this.#queue.add(text);
        this.#working ??= this.#work();
        return text.logits.promise;
      },
      end: (reason) => this.#end([text], reason),
    };
  }

  /** Resolves when no pass is running. */
  async idle(): Promise<void> {
    await this.#working;
  }

  #end(texts: Iterable<Text>, reason: unknown): void {
    for (const text of texts) {
      this.#queue.delete(text);
      text.logits?.reject(reason);
    }
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    for (;;) {
      // Callers draw their next tokens, and new requests arrive.
      await new Promise((resolve) => setImmediate(resolve));
      const running = this.#fitting();
      try {
        this.#evict(running);
        this.#reserve(running);
        if (!running.some(unread)) break;
        await this.#prefill(running);
        await this.#decode();
      } catch (error) {
        this.#end(running, error);
      }
    }
    this.#working = undefined;
  }

  #roomFor(tokens: number): number {
    const stepped = spareTokens * Math.ceil(tokens / spareTokens + 0.5);
    return Math.max(tokens, Math.min(this.#decoder.context, stepped));
  }

  #slotsFor(room: number): number {
    return Math.max(
      1,
      Math.min(this.#limits.texts, Math.floor(this.#limits.bytes / slotBytes(this.#decoder.parts, room))),
    );
  }

  #fitting(): readonly Text[] {
    const texts: Text[] = [];
    let longest = 0;
    for (const text of this.#queue) {
      longest = Math.max(longest, text.tokens.length);
      const fits = longest <= this.#limits.tokens && texts.length < this.#slotsFor(this.#roomFor(longest));
      if (texts[0] && !(fits && text.adapters === texts[0].adapters)) break;
      texts.push(text);
    }
    return texts;
  }

  /** The last text moves into a freed slot, since a pass takes adjacent ones. */
  #evict(running: readonly Text[]): void {
    for (const text of this.#slots.filter((each) => !running.includes(each)).reverse()) {
      const slot = this.#slots.indexOf(text);
      const last = this.#slots.pop() as Text;
      text.cached = 0;
      if (last === text) continue;
      this.#slots[slot] = last;
      this.#memory.copy(slot, this.#memory, this.#slots.length, last.cached);
    }
  }

  #reserve(running: readonly Text[]): void {
    const old = this.#memory;
    const longest = Math.max(0, ...running.map(({ tokens }) => tokens.length));
    if (running.length > 0 && running.length <= old.slots && longest <= old.room) return;
    const room = this.#roomFor(longest);
    const slots = Math.min(this.#slotsFor(room), 2 ** Math.ceil(Math.log2(running.length)));
    this.#memory = new KeptMemory(this.#decoder.parts, slots, room);
    for (const [slot, { cached }] of this.#slots.entries()) this.#memory.copy(slot, old, slot, cached);
  }

  /** Gives a text a slot, with the longest prefix that another has. A recurrent state cannot be cut back to a prefix. */
  #admit(text: Text): void {
    const isRecurrent = this.#decoder.parts.some(({ rows }) => rows !== undefined);
    const shared = this.#slots.map((other) => (isRecurrent ? 0 : sharedLength(text, other)));
    text.cached = Math.max(0, ...shared);
    this.#memory.copy(this.#slots.length, this.#memory, shared.indexOf(text.cached), text.cached);
    this.#slots.push(text);
  }

  async #prefill(running: readonly Text[]): Promise<void> {
    let left = readAtOnceMax;
    for (const text of running.filter((each) => unread(each) > 0 && !isDecoding(each))) {
      if (!this.#slots.includes(text)) this.#admit(text);
      const count = Math.min(unread(text), readAtOnceMax - (text.cached % readAtOnceMax));
      const isPartial = count < unread(text);
      await this.#run([text], count);
      left -= count;
      if (isPartial || left <= 0) return;
    }
  }

  async #decode(): Promise<void> {
    const ranges: Text[][] = [[]];
    for (const text of this.#slots)
      if (isDecoding(text)) ranges.at(-1)?.push(text);
      else ranges.push([]);
    for (const texts of ranges) if (texts.length > 0) await this.#run(texts, 1);
  }

  /** Reads so many tokens of texts in adjacent slots. A failure ends only these texts. */
  async #run(texts: readonly Text[], count: number): Promise<void> {
    const first = texts[0] as Text;
    try {
      const rows = await this.#decoder.run({
        memory: this.#memory,
        adapters: first.adapters,
        slot: this.#slots.indexOf(first),
        texts: texts.map(({ tokens, cached }) => ({ cached, added: tokens.slice(cached, cached + count) })),
      });
      for (const [at, text] of texts.entries()) {
        text.cached += count;
        if (unread(text) === 0) text.logits?.resolve(rows[at] as Float32Array);
      }
    } catch (error) {
      this.#end(texts, error);
    }
  }
}
