import type { TestContext } from 'node:test';
import { readTexts } from '@murmuration/documents';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { createUnitCorpus } from '../../src/corpus/create-unit-corpus.ts';

/** The privacy units of a folder as releases up to 0.8.0 read it: translations and subtitles as plain text. */
export const releasedCorpusOf = (t: TestContext, folder: string): ReturnType<typeof createUnitCorpus> =>
  createUnitCorpus(
    {
      directory: temporaryFolder(t),
      seed: 'run',
      tokenizer: byteTokenizer,
      learnsAll: true,
      unitField: 'document',
    },
    (taker) => readTexts([folder], taker, { isAsReleased: true, units: {} }),
  );
