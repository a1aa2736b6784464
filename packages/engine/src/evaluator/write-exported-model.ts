import {
  classNamesKey,
  classNamesOf,
  EngineError,
  FactError,
  pixelRangeKey,
  pixelRangeOf,
  taskTraitsOf,
} from '@murmuration/base';
import { readerOf } from '@murmuration/datasets';
import { exportModel, withRawColumns, writeModel } from '@murmuration/graph';
import { saveLargeOnnx } from '@murmuration/models';
import { diskError, saveFile } from '@murmuration/system';
import type { OpenedRun, TrainingInit } from '@murmuration/training';
import { onnxWeightsBytesMax } from './defaults.ts';
import { contextKey } from './exported-model.ts';
import { tokenizerMetadata } from './exported-tokenizer.ts';

/** How a model is written. */
export interface ExportOptions {
  /** Merges LoRA adapters into the base weights. */
  readonly merge?: boolean;
}

/**
 * Writes an ONNX file that stock onnxruntime runs, beyond protobuf's limit with its weights in `PATH_data`.
 * Throws `EngineError` `bad-graph`, `disk-full`, `disk`.
 */
export async function writeExportedModel(
  path: string,
  parameters: Float32Array,
  { init: { run, tokenizer }, exported, frozen }: OpenedRun & { readonly init: TrainingInit },
  { merge = false }: ExportOptions = {},
): Promise<void> {
  try {
    const context = readerOf(run.data).contextOf?.(run.data);
    const classes = classNamesOf(run.data);
    const range = pixelRangeOf(run.data);
    const trained = exportModel(exported.model, { parameters, frozen, merge });
    const { data } = run;
    const takesColumns = data.kind === 'table' && taskTraitsOf(data).exportsRawColumns;
    const model = takesColumns ? withRawColumns(trained, data) : trained;
    const metadata = {
      ...model.metadata,
      ...(context && { [contextKey]: String(context) }),
      ...(classes && { [classNamesKey]: JSON.stringify(classes) }),
      ...(range && { [pixelRangeKey]: JSON.stringify(range) }),
      ...tokenizerMetadata(run.data, tokenizer),
    };
    const whole = { ...model, metadata };
    const bytes = model.graph.initializers.reduce((sum, { data }) => sum + data.byteLength, 0);
    if (bytes <= onnxWeightsBytesMax) return saveFile(path, writeModel(whole));
    await saveLargeOnnx(path, whole).catch((error: unknown) => {
      throw error instanceof FactError ? error : diskError(error, 'write', path);
    });
  } catch (error) {
    if (error instanceof EngineError || !(error instanceof FactError)) throw error;
    throw new EngineError(error.message, { code: 'bad-graph', facts: error.facts }, { cause: error });
  }
}
