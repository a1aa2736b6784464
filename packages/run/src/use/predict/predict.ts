import type { PredictionSummary, PredictOptions, RowsListener } from './predict-rows.ts';

/**
 * Applies a classifier or a regression to new samples; the directory's peer may be running. `onRows` receives one row for
 * each sample, in order, some at a time. Reading waits for its promise, and ends with its error. Throws `RunError`
 * `bad-option` for other models, `no-data`, and `EngineError` `bad-data-path`.
 *
 * @example
 * await predict({ directory: 'run', data: ['new.csv'] }, (rows) => console.table(rows));
 */
export async function predict(options: PredictOptions, onRows: RowsListener): Promise<PredictionSummary> {
  const { predictRows } = await import('./predict-rows.ts');
  return predictRows(options, onRows);
}
