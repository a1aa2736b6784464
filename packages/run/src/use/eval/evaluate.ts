import { type EngineError, fineTunesText, type TextSettings, textSettingsOf } from '@murmuration/base';
import type { Evaluation, OwnText } from '@murmuration/engine';
import type { OfflineRun } from '@murmuration/peer';
import type { Writer } from '@murmuration/training';
import { badOption } from '../../errors.ts';
import { openNewestModel } from '../open-model.ts';
import {
  type EvaluatedData,
  type EvaluateFileOptions,
  type EvaluateOptions,
  withOffline,
} from '../use-model.ts';
import { evaluatedExamples } from './defaults.ts';

async function showsBothSides({ run, store }: OfflineRun): Promise<boolean> {
  const { savedConfig } = await import('@murmuration/peer');
  return run.data.kind === 'text' && (fineTunesText(run) || savedConfig(store).memorize !== undefined);
}

/** What a language model has gained over the one that the run began with, and what it recites. */
async function againstBase(
  offline: OfflineRun,
  samples: Parameters<OwnText['evaluateAnswers']>[0],
  { recall, loss, part }: Evaluation,
): Promise<Partial<EvaluatedData>> {
  const engine = offline.engine as OfflineRun['engine'] & OwnText;
  const initial = (): Promise<Evaluation> => engine.evaluate({ ...samples, parameters: 'initial' });
  const quiz = recall !== undefined && { recallBefore: (await initial()).recall ?? 0 };
  if (!(await showsBothSides(offline)) || samples.examples === 0 || !Number.isFinite(loss))
    return { ...quiz };
  // The engine knows whether the peer trains on this text. A lower loss on that is no gain.
  const { part: _, ...text } = samples;
  const recitation = await engine.evaluateRecitation(text);
  const hasGain = part === 'held-out' || !recitation;
  const answers = await engine.evaluateAnswers(samples);
  return {
    ...(quiz || (hasGain && { bitsPerByteBefore: (await initial()).bitsPerByte })),
    ...(answers && { answers }),
    ...(recitation && { recitation }),
  };
}

/**
 * Evaluates the model on each path in `data`: bits per byte for text, otherwise the loss. `onResult` receives each
 * result as soon as it is ready.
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
  const { examples = evaluatedExamples.usual } = options;
  if (!Number.isInteger(examples) || examples < 0 || examples > evaluatedExamples.max)
    throw badOption(`--examples: expected an integer from 0 to ${evaluatedExamples.max}, got ${examples}.`);
  // An empty value counts as not given.
  const settings: TextSettings = Object.fromEntries(
    Object.entries(textSettingsOf(options)).filter(([, value]) => value !== ''),
  );
  const patterns = { exclude: options.exclude, include: options.include };
  if ('file' in options) {
    const { withFile } = await import('../evaluate-file.ts');
    const { evaluateFiles, answerFiles } = await import('@murmuration/engine');
    const openWriter = async (): Promise<Writer> =>
      (await (await openNewestModel({ file: options.file })).newest()).writer;
    return withFile(options.file, (model) =>
      measureEach(async (path) => {
        const result = await evaluateFiles(model, [path], { ...settings, ...patterns });
        const answers =
          examples > 0 &&
          Number.isFinite(result.loss) &&
          (await answerFiles(model, openWriter, { ...settings, ...patterns, paths: [path], examples }));
        return { ...result, ...(answers && { answers }) };
      }),
    );
  }
  const { directory, part, best, round, personal, modelPart, threads, classMap, report } = options;
  return withOffline(
    { directory, best, round, personal, modelPart, classMap, ...patterns, ...(threads && { threads }) },
    async (offline) => {
      const { engine, run } = offline;
      const { checkReport, writeReport } = await import('./write-report.ts');
      const { withSavedPair } = await import('./saved-pair.ts');
      if (report !== undefined) await checkReport(report, offline, options);
      const results = await measureEach(async (path) => {
        const text = await withSavedPair(settings, offline.store, path);
        const samples = { ...text, data: [path], ...(part && { part }) };
        const withKept = run.fineTuning !== undefined && path === options.data.at(-1);
        const asked = { ...samples, withKept, withImportance: true, withBagOfWords: true };
        const result = await engine.evaluate(asked).catch(async (error: EngineError) => {
          // Recitation needs no validation split.
          if (part || error.code !== 'too-little-text' || !(await showsBothSides(offline))) throw error;
          return engine.evaluate({ ...asked, part: 'all' });
        });
        if (run.data.kind === 'speech') {
          const { evaluateSpeech } = await import('./evaluate-speech.ts');
          return { ...result, ...(await evaluateSpeech(offline, options, path, result)) };
        }
        return {
          ...result,
          ...(await againstBase(offline, { ...samples, examples, part: result.part }, result)),
        };
      });
      if (report !== undefined) await writeReport(report, offline, options, results);
      return results;
    },
  );
}
