/** The readers of all kinds of samples, by the names of `sampleKinds` in `@murmuration/base`. */
import { EngineError, type SampleKind, type SampleSettings, type SettingsOf } from '@murmuration/base';
import type { SampleReader } from './batches/reader.ts';
import { arrayReader } from './batches/rows/array-samples.ts';
import { textReader } from './batches/text/text-samples.ts';
import { speechReader } from './speech/speech-samples.ts';
import { tableReader } from './tables/table-samples.ts';

function noGraph(): never {
  throw new EngineError(
    'This run has no graph, so the peer cannot compute on data. Run `murmur export FOLDER`, and load that in PyTorch.',
    { code: 'no-data' },
  );
}

const readers: { readonly [Kind in SampleKind]: SampleReader<SettingsOf<Kind>> } = {
  text: textReader,
  arrays: arrayReader,
  table: tableReader,
  speech: speechReader,
  own: { read: () => ({ sampleShapes: undefined, source: noGraph, batches: async () => noGraph() }) },
};

/** The reader of a run's own kind. */
export const readerOf = ({ kind }: SampleSettings): SampleReader<SampleSettings> => readers[kind];
