import { type TextSettings, textSettingsOf } from '@murmuration/base';
import type { Evaluation } from '@murmuration/evaluator';
import {
  type EvaluatedData,
  type EvaluateFileOptions,
  type EvaluateOptions,
  withOffline,
} from '../use-model.ts';

/**
 * Measures the model: bits per byte of text, the loss of other samples. Each result says what was measured; `onResult`
 * hears it at once.
 */
export async function evaluate(
  options: EvaluateOptions | EvaluateFileOptions,
  onResult?: (result: EvaluatedData) => void,
): Promise<readonly EvaluatedData[]> {
  async function measureEach(measure: (path: string) => Promise<Evaluation>): Promise<EvaluatedData[]> {
    const results: EvaluatedData[] = [];
    for (const path of options.data) {
      const result = { data: path, ...(await measure(path)) };
      results.push(result);
      onResult?.(result);
    }
    return results;
  }
  // An empty value counts as not given.
  const settings: TextSettings = Object.fromEntries(
    Object.entries(textSettingsOf(options)).filter(([, value]) => value !== ''),
  );
  if ('file' in options) {
    const { withFile } = await import('../evaluate-file.ts');
    const { evaluateFiles } = await import('@murmuration/evaluator');
    return withFile(options.file, (model) => measureEach((path) => evaluateFiles(model, [path], settings)));
  }
  const { directory, part, best, round, modelPart, threads, classMap, report } = options;
  return withOffline(
    { directory, best, round, modelPart, classMap, ...(threads && { threads }) },
    async (offline) => {
      const { engine, run } = offline;
      const { checkReport, writeReport } = await import('./write-report.ts');
      if (report !== undefined) await checkReport(report, offline, options);
      const results = await measureEach(async (path) => {
        const samples = { ...settings, data: [path], ...(part && { part }) };
        const withKept = run.fineTuning !== undefined && path === options.data.at(-1);
        const result = await engine.evaluate({ ...samples, withKept, withImportance: true });
        if (result.recall === undefined) return result;
        const { recall } = await engine.evaluate({ ...samples, parameters: 'initial' });
        return { ...result, recallBefore: recall };
      });
      if (report !== undefined) await writeReport(report, offline, options, results);
      return results;
    },
  );
}
