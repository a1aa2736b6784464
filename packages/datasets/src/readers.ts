/** The readers of all kinds of samples, by the names of `sampleKinds` in `@murmuration/base`. */
import type { SampleKind, SampleSettings, SettingsOf } from '@murmuration/base';
import type { SampleReader } from './batches/reader.ts';
import { arrayReader } from './batches/rows/array-samples.ts';
import { textReader } from './batches/text/text-samples.ts';
import { tableReader } from './tables/table-samples.ts';

const readers: { readonly [Kind in SampleKind]: SampleReader<SettingsOf<Kind>> } = {
  text: textReader,
  arrays: arrayReader,
  table: tableReader,
};

/** The reader of a run's own kind. */
export const readerOf = ({ kind }: SampleSettings): SampleReader<SampleSettings> => readers[kind];
