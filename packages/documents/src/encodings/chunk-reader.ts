/** What is in memory, as a chunk. */
export async function* once(bytes: Buffer): AsyncGenerator<Buffer> {
  yield bytes;
}

/** Chunks in their order, of which the next ones can be looked at before they are taken. */
export class ChunkReader implements AsyncIterable<Buffer> {
  readonly #chunks: AsyncIterator<Buffer>;
  #ahead: Buffer[] = [];
  #isAtEnd = false;

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Whether nothing comes after what was looked at; not sure before one wanted more than there was. */
  get isAtEnd(): boolean {
    return this.#isAtEnd;
  }

  /** What comes next: at least so many bytes, unless the end comes before them. */
  async peek(bytes: number): Promise<Buffer> {
    let size = this.#ahead.reduce((sum, { length }) => sum + length, 0);
    while (size < bytes && !this.#isAtEnd) {
      const { value, done } = await this.#chunks.next();
      if (done) this.#isAtEnd = true;
      else if (value.length > 0) {
        this.#ahead.push(value);
        size += value.length;
      }
    }
    if (this.#ahead.length > 1) this.#ahead = [Buffer.concat(this.#ahead)];
    return this.#ahead[0] ?? Buffer.alloc(0);
  }

  /** Looks further and further ahead until this is enough, or so many bytes, or all. */
  async peekUntil(isEnough: (ahead: Buffer) => boolean, bytesMax: number): Promise<Buffer> {
    for (let ahead = await this.peek(1); ;) {
      if (ahead.length >= bytesMax || isEnough(ahead)) return ahead;
      const longer = await this.peek(Math.min(2 * ahead.length, bytesMax));
      if (longer.length === ahead.length) return ahead;
      ahead = longer;
    }
  }

  /** All that was looked at, or else the next chunk; empty at the end. */
  async take(): Promise<Buffer> {
    const next = await this.peek(1);
    this.#ahead = [];
    return next;
  }

  async skip(bytes: number): Promise<void> {
    if (bytes > 0) this.#ahead = [(await this.peek(bytes)).subarray(bytes)];
  }

  /** Ends what makes the chunks, if it is not at its end. */
  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Buffer> {
    try {
      for (let chunk = await this.take(); chunk.length > 0; chunk = await this.take()) yield chunk;
    } finally {
      await this.close();
    }
  }
}
