/** Models of text that `exportOnnx` wrote, as stock onnxruntime runs them in this process. */
import { readFileSync } from 'node:fs';
import { EngineError } from '@murmuration/base';
import { type Model, readModel, type ValueInfo, writeModel } from '@murmuration/graph';
import { contextIn } from '@murmuration/models';
import { diskError } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import { loadRuntime, ownErrorsOnly, type Tensor } from '@murmuration/training';
import { tokenizerIn } from './exported-tokenizer.ts';

/** Metadata of an exported model: how many tokens it can look back. */
export const contextKey = 'murmuration.context';

export interface ExportedModel {
  /** How many tokens it can look back. */
  readonly context: number;
  /** Of a pretrained model: the longest context that it has positions for. */
  readonly modelContext?: number | undefined;
  readonly tokenizer: Tokenizer;
  readonly inputs: readonly ValueInfo[];
  /** Logits [tokens, vocabulary] of some tokens, row by row. */
  logits(tokens: BigInt64Array): Promise<Float32Array>;
  release(): Promise<void>;
}

function readBytes(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    throw diskError(error, 'read the model', path);
  }
}

/** What a file of `exportOnnx` holds. */
export interface ExportedFile {
  readonly model: Model;
  readonly context: number;
  readonly tokenizer: Tokenizer;
}

const notExported = (path: string, cause: Error): EngineError =>
  new EngineError(
    `${path} is not a text model from \`murmur export\` (tokens → logits): ${cause.message}`,
    { code: 'bad-graph', path },
    { cause },
  );

/** Reads a file that `exportOnnx` wrote of a model of text. Throws `EngineError` `bad-graph`, `disk`. */
export function readExportedModel(path: string): ExportedFile {
  const bytes = readBytes(path);
  try {
    const model = readModel(bytes);
    const context = Number(model.metadata[contextKey]);
    if (!Number.isSafeInteger(context) || context < 1)
      throw new Error(`the metadata key ${contextKey} is missing`);
    return { model, context, tokenizer: tokenizerIn(model.metadata) };
  } catch (error) {
    throw notExported(path, error as Error);
  }
}

/** Makes a model of text ready to run; an error names it by `path`. Throws `EngineError` `bad-graph`, `no-runtime`. */
export async function createExportedModel(
  { model, context, tokenizer }: ExportedFile,
  path: string,
): Promise<ExportedModel> {
  const runtime = await loadRuntime();
  try {
    const session = await runtime.InferenceSession.create(writeModel(model), {
      logSeverityLevel: ownErrorsOnly,
    });
    const [input, ...others] = session.inputNames;
    const output = session.outputNames.includes('logits') ? 'logits' : session.outputNames[0];
    if (!input || others.length > 0 || !output)
      throw new Error(`its inputs are [${session.inputNames}], its outputs [${session.outputNames}]`);
    return {
      context,
      modelContext: contextIn(model),
      tokenizer,
      inputs: model.graph.inputs,
      async logits(tokens) {
        const feeds = { [input]: new runtime.Tensor('int64', tokens, [1, tokens.length]) };
        return ((await session.run(feeds))[output] as Tensor).data as Float32Array;
      },
      release: () => session.release(),
    };
  } catch (error) {
    throw notExported(path, error as Error);
  }
}
