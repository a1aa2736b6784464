/** What to do with an exported GGUF file, in llama.cpp, Ollama and LM Studio. */
import { join } from 'node:path';
import { quoted } from '@murmuration/system/command';
import type { SaveModelOptions } from './save-model.ts';

/** The files of an export, and the shell commands that take them. */
export interface NextSteps {
  readonly gguf: string;
  /** Without `--copy`, LM Studio moves the file into its own folder. */
  readonly lmStudioImport: string;
  /** The remaining three belong to a folder for Ollama. */
  readonly modelfile?: string;
  readonly ollamaCreate?: string;
  readonly ollamaRun?: string;
}

/** Ollama takes up to 80 letters, digits and a few signs. */
const ollamaNameOf = (name: string): string =>
  name
    .toLowerCase()
    .match(/[a-z0-9][a-z0-9._]*/g)
    ?.join('-')
    .slice(0, 80) ?? 'murmuration';

/** Nothing for an export without a whole model in a GGUF file. `name` is the run's. */
export function nextStepsOf(
  kind: SaveModelOptions['kind'],
  path: string,
  name: string,
): NextSteps | undefined {
  if (kind !== 'gguf' && kind !== 'ollama') return undefined;
  const gguf = kind === 'gguf' ? path : join(path, 'model.gguf');
  const ofFile = { gguf, lmStudioImport: `lms import --copy ${quoted(gguf)}` };
  if (kind === 'gguf') return ofFile;
  const [model, modelfile] = [ollamaNameOf(name), join(path, 'Modelfile')];
  const ollamaCreate = `ollama create ${model} -f ${quoted(modelfile)}`;
  return { ...ofFile, modelfile, ollamaCreate, ollamaRun: `ollama run ${model}` };
}

export const nextStepsInWords = ({ lmStudioImport, ollamaCreate, ollamaRun }: NextSteps): string =>
  [
    `For LM Studio:\n  ${lmStudioImport}`,
    ollamaCreate
      ? `For Ollama:\n  ${ollamaCreate}\n  ${ollamaRun}`
      : 'For Ollama, export a folder with --ollama. It adds a Modelfile with the chat template.',
  ].join('\n');
