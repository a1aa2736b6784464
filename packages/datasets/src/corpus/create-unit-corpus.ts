import { join } from 'node:path';
import { type Span, type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { heldOutShare, measuredBytesMax, unitFormatVersion } from '../defaults.ts';
import { DataError } from '../errors.ts';
import { countUnits, type UnitCount } from '../split/count-units.ts';
import { createDraw } from '../split/split.ts';
import { type ChosenUnits, chooseUnits } from './choose-units.ts';
import type { ReadInto, UnitCorpus, UnitCorpusInit } from './corpus.ts';
import { followProgress } from './follow-progress.ts';
import { noteMissing } from './last-reading.ts';
import { readKnown } from './read-known.ts';
import { openStoredStream, type StoredStream, streamsOf } from './stored-stream.ts';
import { tokenBytesOf } from './stored-tokens.ts';
import { takeUnits } from './take-units.ts';
import { type Making, type StoredFile, TokenStore } from './token-store.ts';
import { forEachText, type UnitStore as StoredTexts, type UnitColumn, unitColumns } from './unit-texts.ts';
import { withoutStale } from './without-stale.ts';

type UnitStore = TokenStore<UnitColumn>;

interface UnitMaking extends Making {
  readonly unitFormat: number;
  readonly unitField: string | null;
}

const folderOf = ({ directory }: UnitCorpusInit): string => join(directory, 'unit-tokens');

function makingOf({ tokenizer, learnsAll = false, unitField }: UnitCorpusInit): UnitMaking {
  const { vocabulary, begin, end } = tokenizer;
  return { vocabulary, begin, end, learnsAll, unitFormat: unitFormatVersion, unitField: unitField ?? null };
}

/** Texts begin at `begins`; `UnitWriter` marks the first token of a conversation. */
function* conversationsIn(stream: TokenStream, begins: Float64Array): Generator<Span> {
  const first = new Uint32Array(1);
  for (let text = 0; text + 1 < begins.length; text++) {
    const start = begins[text] as number;
    stream.read(start, first);
    if ((first[0] as number) >= unlearned)
      yield { kind: 'conversation', start, length: (begins[text + 1] as number) - start };
  }
}

function countOf(texts: StoredTexts): UnitCount & { readonly areTexts: boolean } {
  const all = new BigUint64Array(texts.files.reduce((sum, { segments }) => sum + segments, 0));
  const bytes = new Uint8Array(all.buffer);
  let [records, areTexts] = [0, true];
  forEachText(texts, (_, __, marks, at) => {
    const unit = marks.subarray(at, at + 8);
    bytes.set(unit, 8 * records++);
    areTexts &&= unit.every((byte, index) => byte === marks[at + 8 + index]);
  });
  const hasLongNumbers = texts.files.some((file) => file.hasLongNumbers);
  const isByField = texts.files.some((file) => file.isByField);
  return { ...countUnits(all.subarray(0, records)), areTexts, isByField, hasLongNumbers };
}

/** Each unit is on the side that its own mark draws, whatever others there are. */
function openUnits(
  { directory, columns }: UnitStore,
  files: readonly StoredFile<UnitColumn>[],
  { tokenizer, seed, heldOut: share = heldOutShare }: UnitCorpusInit,
): Omit<UnitCorpus<unknown>, 'report' | 'missing'> {
  const drawOf = createDraw(seed);
  const texts = { columns, files, tokenBytes: tokenBytesOf(tokenizer.vocabulary) };
  const { areTexts, ...unitCount } = countOf(texts);
  const choose = (isChosen: (draw: number) => boolean): ChosenUnits =>
    chooseUnits(texts, { drawOf, isChosen, areTexts, hasAliases: !areTexts && !unitCount.isByField });

  let heldOutBytes = 0;
  forEachText(texts, ({ bytes }, _, marks, at) => {
    if (drawOf(marks, at, at + 8) < share) heldOutBytes += bytes;
  });
  const measuredShare = share * Math.min(1, measuredBytesMax / Math.max(1, heldOutBytes));
  const chosen = [choose((draw) => draw >= share), choose((draw) => draw < measuredShare)] as const;
  const [{ units }, measured] = chosen;
  if (units.marks.length === 0 || (share > 0 && units.marks.length + measured.units.marks.length < 2))
    throw new DataError(
      `too few privacy units: ${units.marks.length} for training and ${measured.units.marks.length} for ` +
        'validation. About 1 in 10 goes to the validation split. Add more units.',
      { code: 'too-little-text', units: units.marks.length },
    );
  const hasConversations = files.some(({ conversations }) => conversations > 0);
  const [training, heldOut] = chosen.map((side): StoredStream => {
    const stream = openStoredStream(join(directory, 'tokens'), { tokenizer, ...side });
    return hasConversations ? { ...stream, spans: () => conversationsIn(stream, side.parts.begins) } : stream;
  }) as [StoredStream, StoredStream];
  return { ...streamsOf(training, heldOut, files), units, unitCount };
}

/**
 * Makes tokens of what `read` gives, by units. Throws `CorpusError`, `DataError` `too-little-text`, and what `read`
 * throws.
 */
export async function createUnitCorpus<Report>(
  init: UnitCorpusInit,
  read: ReadInto<Report>,
): Promise<UnitCorpus<Report>> {
  const making = makingOf(init);
  let store = TokenStore.open(folderOf(init), making, unitColumns);
  try {
    const taker = takeUnits(store, init);
    const { signal } = taker;
    const report = await read(taker, { signal, onProgress: followProgress(init.onProgress, taker) });
    signal.throwIfAborted();
    store.flush();
    store = withoutStale(store, taker.kept, making);
    const files = taker.kept.map(({ file }) => store.find(file) as StoredFile<UnitColumn>);
    return { report, missing: noteMissing(store, files), ...openUnits(store, files, init) };
  } finally {
    store.close();
  }
}

/** The corpus that a folder has, if it knows all files that `read` gives. Reads no text. */
export async function recallUnitCorpus<Report>(
  init: UnitCorpusInit,
  read: ReadInto<Report>,
): Promise<UnitCorpus<Report> | undefined> {
  if (!TokenStore.isMadeBy(folderOf(init), makingOf(init))) return undefined;
  const store = TokenStore.open(folderOf(init), makingOf(init), unitColumns);
  try {
    const taker = takeUnits(store, init);
    const known = await readKnown(taker, read);
    return known && { ...known, missing: [], ...openUnits(store, taker.kept, init) };
  } finally {
    store.close();
  }
}
