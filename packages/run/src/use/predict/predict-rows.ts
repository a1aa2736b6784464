/** This process reads the samples, and the engine that `evaluate` uses computes each batch. */
import { dataSettingsOf, imageResizeOf, isMultiLabel, pixelRangeOf, textColumnOf } from '@murmuration/base';
import {
  openRunTokenizer,
  streamArrays,
  streamTable,
  type UnlabeledBatch,
  valueRulesOf,
} from '@murmuration/datasets';
import { predictionHeadOf } from '@murmuration/engine';
import { pruneModel } from '@murmuration/graph';
import { type OfflineRun, runFiles, savedConfig } from '@murmuration/peer';
import { type RunModel, readRunModel } from '@murmuration/training';
import { settledDataPaths } from '../../create/data-paths.ts';
import { badOption, RunError } from '../../errors.ts';
import { checkHasGraph, settingsOf } from '../../run-of.ts';
import { withOffline } from '../use-model.ts';
import type { PredictedRow, PredictionSummary, PredictOptions, RowsListener } from './prediction.ts';
import { predictionColumnsFor } from './prediction-columns.ts';

/** The model computes in float32, so further digits are noise. */
const digits = 8;

const rounded = (cell: string | number): string | number =>
  typeof cell === 'number' ? Number(cell.toPrecision(digits)) : cell;

/** A copied column gives way to one of the same name. */
function headerOf(idNames: readonly string[], names: readonly string[]): readonly string[] {
  const own = [...names, 'problem'];
  const ids: string[] = [];
  const free = (name: string): string =>
    own.includes(name) || ids.includes(name) ? free(`input_${name}`) : name;
  for (const name of idNames) ids.push(free(name));
  return [...ids, ...own];
}

/** Resolves with warnings. */
async function stream(
  { run, store }: OfflineRun,
  { runModel, output }: { readonly runModel: RunModel; readonly output: string },
  { data, id, field, confirmScale }: PredictOptions,
  take: (batch: UnlabeledBatch) => Promise<void>,
): Promise<readonly string[]> {
  if (run.data.kind === 'table') {
    const saved = savedConfig(store);
    const tokenizer = openRunTokenizer(run.data, runFiles(run, store).tokenizer);
    const settings = {
      ...dataSettingsOf(saved),
      ...dataSettingsOf({ field, confirmScale }),
      unit: saved.privacy?.unit,
    };
    return streamTable(data, run.data, { ...settings, tokenizer, ids: id }, take);
  }
  if (id?.length)
    throw badOption('--id names a column of a table, but this model reads images or arrays. Omit it.');
  const needed = pruneModel(runModel.model, [output]).graph.inputs.map(({ name }) => name);
  const inputs = runModel.inputs.filter(({ name }) => needed.includes(name));
  const [range, resize] = [pixelRangeOf(run.data), imageResizeOf(run.data)];
  await streamArrays(data, { inputs, rules: valueRulesOf(runModel), range, resize }, take);
  return [];
}

export async function predictRows(options: PredictOptions, onRows: RowsListener): Promise<PredictionSummary> {
  const { directory, best, round: chosen, personal, threads = 1 } = options;
  settledDataPaths(options.data);
  const { data } = await settingsOf(directory);
  checkHasGraph({ data });
  if (data.kind === 'speech')
    return (await import('../speech/predict-speech.ts')).predictSpeech(options, onRows);
  const columnsOf = predictionColumnsFor(data);
  if (!columnsOf)
    throw badOption(
      `Cannot predict: ${directory} has a language model. Use \`murmur generate\` or \`murmur chat\`.`,
    );
  return withOffline(
    { directory, best, round: chosen, personal, threads, isReader: true },
    async (offline) => {
      const { run, store, engine, round } = offline;
      const runModel = readRunModel((await store.getBlob(run.model.graph)) as Uint8Array, run);
      const head = predictionHeadOf(runModel.model, runModel.inputs, isMultiLabel(run.data));
      if (!head)
        throw badOption(
          "Cannot predict: the model's loss is not that of a classifier or a regression with one label for each " +
            'sample. Run the file from `murmur export` in onnxruntime instead.',
        );
      const listsMissing = run.data.kind === 'table' && !textColumnOf(run.data);
      let [count, failed, doubtful, firstProblem] = [0, 0, 0, ''];

      const take = async ({ idNames, rows, inputs, size }: UnlabeledBatch): Promise<void> => {
        const outputs = Array.from(await engine.forward(inputs, head.predictions));
        const width = outputs.length / size;
        const columns = columnsOf(run.data, { ...head, width });
        const header = headerOf(idNames, columns.names.concat(listsMissing ? 'missing_inputs' : []));
        const predicted = rows.map((row, place): PredictedRow => {
          const own = outputs.slice(place * width, (place + 1) * width);
          const problem =
            row.problem ?? (own.every(Number.isFinite) ? null : "the model's output is not finite");
          if (problem && failed++ === 0) firstProblem = problem;
          if (!problem && row.caveat) doubtful++;
          const cells = [...row.ids, ...(problem ? [] : columns.cellsOf(own).map(rounded))];
          return {
            ...Object.fromEntries(header.map((name, at) => [name, cells[at] ?? null])),
            ...(listsMissing && { missing_inputs: row.missing?.join(', ') || null }),
            problem: problem ?? row.caveat ?? null,
          };
        });
        count += rows.length;
        await onRows(predicted, header);
      };

      const warnings = [...(await stream(offline, { runModel, output: head.predictions }, options, take))];
      if (count === 0)
        throw new RunError(
          `Cannot predict: there are no rows in ${options.data.join(', ') || 'the data'}. Add some.`,
          { code: 'no-data' },
        );
      if (round === 0) warnings.push('The model is untrained: the run has no certified round yet.');
      if (doubtful > 0)
        warnings.push(
          `The prediction may be wrong for ${doubtful} of ${count} rows; see the column "problem".`,
        );
      if (failed > 0)
        warnings.push(
          `No prediction for ${failed} of ${count} rows; see the column "problem". The first: ${firstProblem}.`,
        );
      return { round, rows: count, failed, warnings };
    },
  );
}
