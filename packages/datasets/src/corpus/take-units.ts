import type { UnitCorpusInit } from './corpus.ts';
import { CorpusTaker } from './corpus-taker.ts';
import type { TokenStore } from './token-store.ts';
import type { UnitColumn } from './unit-texts.ts';
import { UnitWriter } from './unit-writer.ts';

/** Takes texts as a whole, each with its unit. */
export const takeUnits = (
  store: TokenStore<UnitColumn>,
  { tokenizer, learnsAll = false, unitField }: UnitCorpusInit,
  noteEveryMs?: number,
): CorpusTaker<UnitColumn> =>
  new CorpusTaker(
    store,
    () => new UnitWriter({ columns: store.columns, tokenizer, learnsAll, unitField }),
    noteEveryMs,
  );
