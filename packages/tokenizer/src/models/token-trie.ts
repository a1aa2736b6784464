/** Tokens by their UTF-16 units: a step goes from the node of a text to the node of that text and one unit more. */
export class TokenTrie {
  /** Node, unit, next node; a free place has no next node. */
  private places = new Int32Array(4 * 1024);
  private mask = 1023;
  private readonly first = new Int32Array(0x1_0000);
  private ids = new Int32Array(1024).fill(absent);
  private nodes = 1;

  constructor(tokens: Iterable<readonly [text: string, id: number]>) {
    for (const [text, id] of tokens) {
      let node = root;
      for (let at = 0; at < text.length; at++)
        node = this.step(node, text.charCodeAt(at)) || this.add(node, text.charCodeAt(at));
      this.ids[node] = id;
    }
  }

  /** The node after one more unit, or 0 if no token goes on so. */
  step(node: number, unit: number): number {
    if (node === root) return this.first[unit] as number;
    return this.places[this.find(node, unit) + 2] as number;
  }

  /** The node of a text, from another node on. */
  walk(text: string): number {
    let node = root;
    for (let at = 0; at < text.length && (at === 0 || node !== root); at++)
      node = this.step(node, text.charCodeAt(at));
    return node;
  }

  /** The token that ends here, or `absent`. */
  idAt(node: number): number {
    return this.ids[node] as number;
  }

  private find(node: number, unit: number): number {
    const { places, mask } = this;
    let hash = Math.imul(node, 0x9e3779b1) ^ Math.imul(unit, 0x85ebca6b);
    hash ^= hash >>> 15;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const at = slot << 2;
      if (places[at + 2] === 0 || (places[at] === node && places[at + 1] === unit)) return at;
    }
  }

  private add(node: number, unit: number): number {
    const next = this.nodes++;
    if (next === this.ids.length) {
      const ids = new Int32Array(2 * next).fill(absent);
      ids.set(this.ids);
      this.ids = ids;
    }
    if (node === root) this.first[unit] = next;
    else {
      if (2 * next > this.mask) this.grow();
      this.places.set([node, unit, next], this.find(node, unit));
    }
    return next;
  }

  private grow(): void {
    const old = this.places;
    this.places = new Int32Array(2 * old.length);
    this.mask = 2 * this.mask + 1;
    for (let at = 0; at < old.length; at += 4)
      if (old[at + 2] !== 0)
        this.places.set(old.subarray(at, at + 3), this.find(old[at] as number, old[at + 1] as number));
  }
}

export const root = 0;
export const absent = -1;
