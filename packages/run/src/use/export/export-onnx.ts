/** The shared model as one ONNX file, with its tokenizer or its card beside it. */

import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { taskTraitsOf, textColumnOf, tokenizerFileOf } from '@murmuration/base';
import type { ExportOptions } from '@murmuration/engine';
import { readModel } from '@murmuration/graph';
import { classifierTokenizerFiles, tokenizerFiles, withSpecialTokens } from '@murmuration/models';
import type { OfflineRun } from '@murmuration/peer';
import { writeWholeFile } from '@murmuration/system';
import type { StateEvaluation } from '../../audit/evaluations-of.ts';
import { noteFile } from '../../audit/note-file.ts';
import { checkHasGraph, settingsOf } from '../../run-of.ts';
import { withOffline } from '../use-model.ts';
import { writeCardFile } from './card-file.ts';
import { cardMetrics } from './card-metrics.ts';
import { checkMayExport, type ExportedState } from './exported-state.ts';
import { onnxCard } from './model-card.ts';
import { checkOwnFiles, noteOwnFiles } from './own-files.ts';

/** The options of `exportModel`. */
export interface ExportModelOptions extends ExportOptions, ExportedState {
  readonly directory: string;
  /** The ONNX file to write: a new one, or an unchanged earlier export of this data directory. */
  readonly file: string;
}

/** The round that `exportModel` exported, and the files next to the ONNX file. */
export interface ExportedFiles {
  /** The exported certified round. */
  readonly round: number;
  /** External weights of a model above protobuf's 2 GiB limit: `model.onnx_data` for `model.onnx`. */
  readonly weights?: string;
  /** The tokenizer folder in `transformers` format, if the run has a tokenizer: `model.tokenizer` for `model.onnx`. */
  readonly tokenizer?: string;
  /** The model card of a non-text run: `model.card.md` for `model.onnx`. */
  readonly card?: string;
  /** The model card's path, if an edited or unrelated file there was left unchanged. */
  readonly keptCard?: string;
  /** The round's evaluation results and release status. */
  readonly evaluation?: StateEvaluation;
}

/** The paths and contents of the run's tokenizer in a folder, if it has one. */
async function tokenizerIn(
  { run: { data, model }, store }: Pick<OfflineRun, 'run' | 'store'>,
  folder: string,
): Promise<readonly (readonly [string, Uint8Array])[]> {
  const named = tokenizerFileOf(data);
  if (!named) return [];
  const { file, bytes: _, ...marks } = named;
  const [bytes, graph] = await Promise.all([store.getBlob(file), store.getBlob(model.graph)]);
  if (!bytes || !graph) return [];
  const source = withSpecialTokens({ file: bytes, ...marks }, readModel(graph));
  const column = textColumnOf(data);
  const files = column ? classifierTokenizerFiles(source, column.context) : tokenizerFiles(source);
  return Object.entries(files).map(([name, content]) => [join(folder, name), Buffer.from(content)]);
}

/** The card is beside the model, which so has no figures of this peer's data, and is the same on all peers. */
async function exportCard(
  offline: OfflineRun,
  path: string,
  isPersonal = false,
): Promise<Pick<ExportedFiles, 'card' | 'keptCard'>> {
  const { run, store, round } = offline;
  const { runId } = store;
  if (taskTraitsOf(run.data).metrics === 'none' || !runId) return {};
  const { personalFacts, runFactsOf } = await import('./run-facts.ts');
  const facts = await runFactsOf(store.directory, { run, runId }, { height: round, stateRoot: null });
  const card = onnxCard(isPersonal ? personalFacts(facts) : { ...facts, ...(await cardMetrics(offline)) });
  return writeCardFile(path, card) ? { card: path } : { keptCard: path };
}

/**
 * Exports the model as an ONNX file for stock onnxruntime, with the tokenizer in its metadata and next to it. Throws
 * `RunError` `store-exists` if the destination may not be replaced, and `PeerError` `forbidden` if the policy forbids
 * exports.
 */
export async function exportModel(options: ExportModelOptions): Promise<ExportedFiles> {
  const { directory, file, best, release, round, modelPart, personal, allowUnprotected: _, ...how } = options;
  const { checkLocalPartMayLeave } = await import('@murmuration/peer');
  const { stateEvaluation } = await import('../../audit/evaluations-of.ts');
  await checkMayExport(directory, file, options);
  checkOwnFiles(directory, [file, `${file}_data`]);
  const { checkOnnxFileFits } = await import('./export-room.ts');
  // Opening the engine has the better message for a folder without a run.
  const run = await settingsOf(directory).catch(() => undefined);
  if (run) checkHasGraph(run);
  if (run) await checkLocalPartMayLeave(directory);
  if (run) checkOnnxFileFits(file, run, options.merge === true);
  const startedMs = Date.now();
  const exported = await withOffline(
    { directory, best, release, round, modelPart, personal },
    async (offline) => {
      const folder = `${file.replace(/\.onnx$/, '')}.tokenizer`;
      const files = await tokenizerIn(offline, folder);
      const changed = files.filter(([path, bytes]) => !existsSync(path) || !readFileSync(path).equals(bytes));
      const paths = changed.map(([path]) => path);
      checkOwnFiles(directory, paths);
      await offline.engine.exportOnnx(file, how);
      const data = statSync(`${file}_data`, { throwIfNoEntry: false });
      const weights = data && data.mtimeMs >= startedMs ? { weights: `${file}_data` } : {};
      const tokenizer = files.length > 0 && { tokenizer: folder };
      if (tokenizer) mkdirSync(folder, { recursive: true });
      for (const [path, bytes] of changed)
        writeWholeFile(path, bytes, { temporary: `${path}.${process.pid}.partial` });
      noteOwnFiles(directory, [file, ...Object.values(weights), ...paths]);
      const card = await exportCard(offline, `${file.replace(/\.onnx$/i, '')}.card.md`, personal);
      const evaluation = !personal && stateEvaluation(offline.store, offline.run, offline.round);
      return { round: offline.round, ...weights, ...tokenizer, ...card, ...(evaluation && { evaluation }) };
    },
  );
  noteFile(directory, 'export', { path: file, round: exported.round });
  return exported;
}
