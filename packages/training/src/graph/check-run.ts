import { type Cid, EngineError, type RunConfig, tokenizerFileOf } from '@murmuration/base';
import { openTokenizer } from '@murmuration/tokenizer';
import { type RunModel, readRunModel } from './run-model.ts';
import { textContextOf } from './text-model.ts';

/** Evaluation sets are of text. */
function checkMeasured(run: RunConfig, runModel: RunModel): void {
  try {
    textContextOf(run, runModel);
  } catch (cause) {
    const { message } = cause as Error;
    throw new EngineError(
      `Cannot use evaluation sets with this model. ${message}`,
      { code: 'not-a-text-model' },
      { cause },
    );
  }
}

/**
 * Reads what a new run is made of as every peer will. Throws `EngineError` `bad-graph`, `bad-tokenizer` where none of
 * them could.
 */
export async function checkRun(run: RunConfig, blobs: ReadonlyMap<Cid, Uint8Array>): Promise<void> {
  const runModel = readRunModel(blobs.get(run.model.graph) ?? new Uint8Array(), run);
  if (run.evaluation) checkMeasured(run, runModel);
  const named = tokenizerFileOf(run.data);
  if (!named) return;
  const { file, bytes: _, vocabulary: __, ...marks } = named;
  try {
    openTokenizer({ file: blobs.get(file) ?? new Uint8Array(), ...marks });
  } catch (cause) {
    throw new EngineError((cause as Error).message, { code: 'bad-tokenizer', blob: file }, { cause });
  }
}
