/** What an engine would report of texts, or refuse them for, without starting one. */
import { tmpdir } from 'node:os';
import type { Cid, SettingsOf } from '@murmuration/base';
import { classesOf, readModel } from '@murmuration/graph';
import { contextIn } from '@murmuration/models';
import { presets } from '@murmuration/recipe';
import type { Masks } from '@murmuration/recipe/ingredients';
import type { TextSamplesReport } from '../reports.ts';
import { fillerTarget } from '../unit-samples.ts';
import { readCorpusOnce, type TextFiles } from './corpus.ts';
import { planText } from './text-report.ts';
import { readingOf } from './text-samples.ts';

export interface CheckedRun {
  readonly runId: Cid;
  /** Of the validation split; `runId` by default. */
  readonly splitSeed?: string;
  readonly data: SettingsOf<'text'>;
  /** Absent where the peer has not fetched it yet. */
  readonly graph: Uint8Array | undefined;
}

/** Whether its model has no loss mask, so that it learns all that it reads. */
export const learnsAllIn = (run: CheckedRun | undefined): boolean =>
  run?.graph !== undefined && classesOf(readModel(run.graph))?.ignore === undefined;

/** Without a run, any length fits. Throws `EngineError` as `createEngine` does for these texts. */
export async function checkTexts(
  files: Omit<TextFiles, 'seed' | 'learnsAll' | 'hasPassages'>,
  run?: CheckedRun,
  loss: Masks | undefined = files.memorize === false ? presets['no-memorize'].loss : undefined,
): Promise<TextSamplesReport> {
  const model = run?.graph && readModel(run.graph);
  const padding = files.unit === undefined && model ? undefined : fillerTarget;
  const ignored = (model && classesOf(model)?.ignore) ?? padding;
  const reading = readingOf({
    memorize: files.memorize,
    splitSeed: run?.splitSeed ?? run?.runId ?? '',
    ignored,
    modelContext: model && contextIn(model),
  });
  const corpus = await readCorpusOnce(tmpdir(), { ...files, ...reading });
  try {
    const context = run?.data.context ?? Number.MAX_SAFE_INTEGER;
    return planText(corpus, { ...files, loss, context, ignored }).report;
  } finally {
    corpus.close();
  }
}
