import { risingOnce } from '../split/rising-once.ts';
import { risingOrder } from '../split/rising-order.ts';
import type { Draw } from '../split/split.ts';
import type { StreamParts } from './stored-stream.ts';
import { forEachText, type UnitStore } from './unit-texts.ts';

/** Whole units of a peer's text, one after another in a stream. */
export interface Units {
  /** 8 bytes of each that tell it from others, wherever its files lie: rising, each once. */
  readonly marks: BigUint64Array;
  /** The same of each text that they have, whatever counts as a unit; `marks` where each text is one. */
  readonly contents: BigUint64Array;
  /** As in `BudgetData`. */
  readonly aliases?: BigUint64Array;
  /** Where each begins in the stream; after them its length. */
  readonly begins: Float64Array;
}

export interface ChosenUnits {
  readonly units: Units;
  /** Their texts, in the order of the units. */
  readonly parts: StreamParts;
  readonly bytes: number;
  readonly textTokens: number;
}

export interface UnitChoice {
  readonly drawOf: Draw;
  /** By where a unit's mark falls in [0, 1). */
  isChosen(draw: number): boolean;
  /** Whether each text is a unit by itself, which saves memory. Such a text is there once, however often it occurs. */
  readonly areTexts: boolean;
  /** Whether each record is a unit by itself, though the mark of its content may be another. */
  readonly hasAliases?: boolean;
}

/**
 * Takes 24 bytes in memory for each text, or where units have several the same and 16 for each unit; three times as much
 * while it works.
 */
export function chooseUnits(
  store: UnitStore,
  { drawOf, isChosen, areTexts, hasAliases }: UnitChoice,
): ChosenUnits {
  let count = 0;
  forEachText(store, (_, __, marks, at) => {
    if (isChosen(drawOf(marks, at, at + 8))) count++;
  });
  const all = new BigUint64Array(count);
  const allBytes = new Uint8Array(all.buffer);
  const contents = new BigUint64Array(areTexts ? 0 : count);
  const contentBytes = new Uint8Array(contents.buffer);
  const starts = new Float64Array(count);
  const sizes = new Uint32Array(3 * count);
  let filled = 0;
  forEachText(store, ({ tokens, bytes, textTokens }, start, marks, at) => {
    if (!isChosen(drawOf(marks, at, at + 8))) return;
    allBytes.set(marks.subarray(at, at + 8), 8 * filled);
    if (!areTexts) contentBytes.set(marks.subarray(at + 8, at + 16), 8 * filled);
    starts[filled] = start;
    sizes.set([tokens, bytes, textTokens], 3 * filled);
    filled++;
  });

  const parts = { starts: new Float64Array(count), begins: new Float64Array(count + 1) };
  const marks = new BigUint64Array(count);
  const aliases = new BigUint64Array(hasAliases ? count : 0);
  const begins = areTexts ? parts.begins : new Float64Array(count + 1);
  let [unitCount, textCount, length, bytes, textTokens] = [0, 0, 0, 0, 0];
  /** Of the last unit, with aliases: a record that occurs twice is there once. */
  const taken = new Set<bigint | undefined>();
  for (const index of risingOrder(all)) {
    const mark = all[index] as bigint;
    if (unitCount === 0 || marks[unitCount - 1] !== mark) {
      marks[unitCount] = mark;
      if (hasAliases) aliases[unitCount] = contents[index] as bigint;
      begins[unitCount] = length;
      unitCount++;
      taken.clear();
    } else if (areTexts || taken.has(contents[index]) || contents[index] === mark) continue;
    if (hasAliases) taken.add(contents[index]);
    parts.starts[textCount] = starts[index] as number;
    parts.begins[textCount] = length;
    textCount++;
    length += sizes[3 * index] as number;
    bytes += sizes[3 * index + 1] as number;
    textTokens += sizes[3 * index + 2] as number;
  }
  parts.begins[textCount] = length;
  begins[unitCount] = length;
  // Few units with many texts do not keep the room of all.
  const own = marks.slice(0, unitCount);
  const units = areTexts
    ? { marks: own, contents: own, begins: begins.subarray(0, unitCount + 1) }
    : { marks: own, contents: risingOnce(contents), begins: begins.slice(0, unitCount + 1) };
  return {
    units: hasAliases ? { ...units, aliases: aliases.slice(0, unitCount) } : units,
    parts: { starts: parts.starts.subarray(0, textCount), begins: parts.begins.subarray(0, textCount + 1) },
    bytes,
    textTokens,
  };
}
