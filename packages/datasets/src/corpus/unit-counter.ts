import { isLongNumber, TextMarker, type TextPiece } from '@murmuration/documents';
import { countUnits, type UnitCount } from '../split/count-units.ts';

/** Counts units as `createUnitCorpus` does, without storing any text. It is called as a `TextTaker` is. */
export class UnitCounter {
  readonly #marker: TextMarker;
  #marks = new BigUint64Array(1_024);
  #taken = { records: 0, isByField: false, hasLongNumbers: false };
  #kept = { ...this.#taken };

  constructor(unitField: string | undefined) {
    this.#marker = new TextMarker(unitField);
  }

  take(piece: TextPiece): void {
    const digests = this.#marker.take(piece);
    if (!digests) return;
    const taken = this.#taken;
    if (taken.records === this.#marks.length) {
      const larger = new BigUint64Array(2 * taken.records);
      larger.set(this.#marks);
      this.#marks = larger;
    }
    this.#marks[taken.records++] = digests.unit.readBigUInt64LE();
    taken.isByField ||= piece.unit !== undefined;
    taken.hasLongNumbers ||= isLongNumber(piece.unit ?? '');
  }

  keep(): void {
    this.#kept = { ...this.#taken };
  }

  drop(): void {
    this.#taken = { ...this.#kept };
    this.#marker.reset();
  }

  get count(): UnitCount {
    return { ...this.#kept, ...countUnits(this.#marks.slice(0, this.#kept.records)) };
  }
}
