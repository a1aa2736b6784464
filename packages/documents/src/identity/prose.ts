/** Makes text of marked-up pieces: white space counts once, and blocks stand in lines of their own. */
export class Prose {
  #text = '';
  #isBegun = false;
  #break: '' | ' ' | '\n' | '\n\n' = '';

  /** Adds a piece in which white space only separates words, or one that is kept letter for letter. */
  add(piece: string, isVerbatim = false): void {
    const text = isVerbatim ? piece : piece.replace(/[ \t\n\r\f]+/g, ' ');
    const isSpaced = !isVerbatim && text.startsWith(' ');
    const rest = isSpaced ? text.slice(1) : text;
    if (isSpaced) this.#atLeast(' ');
    if (rest === '') return;
    if (this.#isBegun) this.#text += this.#break;
    this.#isBegun = true;
    this.#break = '';
    if (!isVerbatim && rest.endsWith(' ')) {
      this.#text += rest.slice(0, -1);
      this.#atLeast(' ');
    } else this.#text += rest;
  }

  line(): void {
    this.#atLeast('\n');
  }

  paragraph(): void {
    this.#atLeast('\n\n');
  }

  /** What was added since the last time. More may follow on its last line. */
  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  /** The rest, with its last line ended. */
  end(): string {
    return this.#isBegun ? `${this.take()}\n` : '';
  }

  #atLeast(wanted: ' ' | '\n' | '\n\n'): void {
    if (wanted.length > this.#break.length || (wanted === '\n' && this.#break === ' ')) this.#break = wanted;
  }
}
