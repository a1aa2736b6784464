/** Splits a growing answer into the reasoning between a leading `<think>` and `</think>`, and the text after it. */
const [opening, closing] = ['<think>', '</think>'];

interface Listeners {
  onText(piece: string): void;
  onReasoning(piece: string): void;
}

export class ReasonedText {
  readonly #listeners: Listeners;
  #place: 'before' | 'inside' | 'after' | 'answer';
  /** White space, or perhaps the beginning of a tag. */
  #held = '';
  text = '';
  reasoning = '';

  /** Some templates open the block in the prompt. */
  constructor(prompt: string, listeners: Listeners) {
    this.#listeners = listeners;
    this.#place = prompt.trimEnd().endsWith(opening) ? 'inside' : 'before';
  }

  add(piece: string): void {
    this.#held += piece;
    if (this.#place === 'before') this.#open();
    if (this.#place === 'inside') this.#close();
    if (this.#place === 'after') this.#held = this.#held.trimStart();
    if (this.#place === 'after' || this.#place === 'answer') this.#answer();
  }

  /** A model that ends its turn inside the block has written its answer there. */
  end(isTurnOver: boolean): void {
    if (this.#place === 'inside') {
      this.#reason(this.#held.length);
      this.#held = isTurnOver ? this.reasoning : '';
    }
    this.#answer();
  }

  #open(): void {
    const start = this.#held.trimStart();
    if (start.startsWith(opening)) {
      this.#held = start.slice(opening.length);
      this.#place = 'inside';
    } else if (!opening.startsWith(start)) this.#place = 'answer';
  }

  #close(): void {
    const [found, last] = [this.#held.indexOf(closing), this.#held.lastIndexOf('<')];
    const begun = last >= 0 && closing.startsWith(this.#held.slice(last)) ? last : this.#held.length;
    this.#reason(found < 0 ? begun : found);
    if (found < 0) return;
    this.#held = this.#held.trimStart().slice(closing.length);
    this.#place = 'after';
  }

  #reason(end: number): void {
    const taken = this.#held.slice(0, end).trimEnd();
    const piece = this.reasoning === '' ? taken.trimStart() : taken;
    this.#held = this.#held.slice(taken.length);
    this.reasoning += piece;
    if (piece !== '') this.#listeners.onReasoning(piece);
  }

  #answer(): void {
    if (this.#held === '') return;
    this.#place = 'answer';
    this.text += this.#held;
    this.#listeners.onText(this.#held);
    this.#held = '';
  }
}
