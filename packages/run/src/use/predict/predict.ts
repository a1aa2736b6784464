import type { PredictionSummary, PredictOptions, RowsListener } from './prediction.ts';

/**
 * Runs a classifier, a regression or a speech model on new samples. The peer may be running. `onRows` receives batches of rows,
 * one row per sample, in order; its promise is awaited, and a rejection aborts the call. Throws `RunError`
 * `bad-option` for other models, `no-data`, and `EngineError` `bad-data-path`.
 *
 * @example
 * await predict({ directory: 'run', data: ['new.csv'] }, (rows) => console.table(rows));
 */
export async function predict(options: PredictOptions, onRows: RowsListener): Promise<PredictionSummary> {
  const { predictRows } = await import('./predict-rows.ts');
  return predictRows(options, onRows);
}
