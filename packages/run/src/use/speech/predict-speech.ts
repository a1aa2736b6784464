import { EngineError } from '@murmuration/base';
import { findRecordings } from '@murmuration/datasets';
import { badOption, RunError } from '../../errors.ts';
import type { PredictionSummary, PredictOptions, RowsListener } from '../predict/prediction.ts';
import { openSpeechModel } from './speech-model.ts';

const columns = ['file', 'start', 'end', 'prediction', 'problem'];

/** A row for each segment. A recording without any has one that says why. */
export async function predictSpeech(
  options: PredictOptions,
  onRows: RowsListener,
): Promise<PredictionSummary> {
  if (options.id?.length)
    throw badOption('--id names a column of a table, but this model reads recordings. Omit it.');
  const files = findRecordings(options.data);
  if (files.length === 0)
    throw new RunError(
      `Cannot transcribe: there are no recordings in ${options.data.join(', ')}. Add some.`,
      { code: 'no-data' },
    );
  const model = await openSpeechModel(options.directory, options);
  try {
    const { round } = await model.transcriber();
    const warnings = round === 0 ? ['The model is untrained: the run has no certified round yet.'] : [];
    let [rows, failed] = [0, 0];
    for (const file of files) {
      const problem = await model
        .transcribe(file, {
          onSegment: ({ start, end, text }) =>
            ++rows && onRows([{ file, start, end, prediction: text, problem: null }], columns),
        })
        .then(
          ({ segments }) => (segments.length > 0 ? undefined : 'it has no speech'),
          (error: unknown) =>
            error instanceof EngineError && error.facts.problem
              ? `${error.facts.problem}`
              : Promise.reject(error),
        );
      if (!problem) continue;
      [rows, failed] = [rows + 1, failed + 1];
      warnings.push(`No transcript of ${file}: ${problem}.`);
      await onRows([{ file, start: null, end: null, prediction: null, problem }], columns);
    }
    return { round, rows, failed, warnings };
  } finally {
    await model.close();
  }
}
