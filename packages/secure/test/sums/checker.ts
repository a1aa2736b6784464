/** An adversary that has every message and the colluders' secrets. */
import { addTo, type MaskKey, maskBytesOf, valuesIn } from '../../src/sums/masks.ts';

/** Plain values are small, and masked ones are not. */
const isPlain = (values: BigInt64Array) => values.every((value) => value > -(2n ** 40n) && value < 2n ** 40n);

export class Checker {
  readonly consortium;
  /** Every statement that was ever signed, and the secret behind each key. */
  readonly seen = new Set();
  readonly keys = new Map<string, MaskKey>();
  readonly #valuesIn;

  constructor(consortium, read = valuesIn) {
    this.consortium = consortium;
    this.#valuesIn = read;
  }

  /** An answer without the masks that the colluders know, for each choice among their keys. */
  #stripped({ site, key, answer }, colluders: readonly string[]): BigInt64Array[] {
    return colluders.reduce(
      (vectors, colluder) => {
        const used = new Set(
          [...this.seen]
            .filter((each) => each.site === colluder)
            .map((each) => this.keys.get(each.key.join())),
        );
        return [...used].flatMap((secret) =>
          vectors.map((vector) => {
            const mask = maskBytesOf(
              secret.secretWith(key),
              answer.context,
              [colluder, site],
              answer.masked.length,
            );
            const rest = this.#valuesIn(mask).map((value) => (colluder < site ? value : -value));
            addTo(rest, vector);
            return rest;
          }),
        );
      },
      [this.#valuesIn(answer.masked)],
    );
  }

  /** What the sites from `honest` on learn beyond a sum of all others: from one answer, or the sum or difference of two. */
  leaks(honest: number): string[] {
    const colluders = this.consortium.sites.slice(honest);
    const answers = [...this.seen]
      .filter(({ site, answer }) => answer && !colluders.includes(site))
      .flatMap((each) => this.#stripped(each, colluders).map((values) => ({ ...each, values })));
    const found = new Set<string>();
    for (const one of answers) {
      if (isPlain(one.values)) found.add(`the vector of ${one.site}`);
      for (const other of answers) {
        const difference = one.values.map((value, at) => value - other.values[at]);
        if (isPlain(difference) && difference.some(Boolean)) found.add(`a difference at ${one.site}`);
        const isAgreed =
          honest === 2 &&
          `${one.answer.step} ${one.answer.query}` === `${other.answer.step} ${other.answer.query}`;
        if (
          one.site !== other.site &&
          !isAgreed &&
          isPlain(one.values.map((value, at) => value + other.values[at]))
        )
          found.add('a partial sum');
      }
    }
    return [...found];
  }
}
