import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { countOf } from '@murmuration/graph';
import { checkArchitecture, weightShapes } from '../check-header.ts';
import type { ModelHeader } from '../checkpoint.ts';
import { folderHeader } from './folder/open-folder.ts';
import { ggufHeader } from './gguf/open-gguf.ts';
import { isGguf, readGguf } from './gguf/read-gguf.ts';
import { hasKnownTokenizer } from './gguf/tokenizer/read-tokenizer.ts';

export interface LanguageModelSize {
  readonly weights: number;
  /** Rows of the embedding. */
  readonly vocabulary: number;
}

/** An embedding model can have a decoder's architecture. Its pooling, or its class, gives it away. */
function generatingHeaderOf(path: string): ModelHeader | undefined {
  if (isGguf(path)) {
    const gguf = readGguf(path);
    const pools = gguf.metadata.optionalNumber(`${gguf.metadata.text('general.architecture')}.pooling_type`);
    return !pools && hasKnownTokenizer(gguf.metadata) ? ggufHeader(gguf) : undefined;
  }
  if (!existsSync(join(path, 'tokenizer.json')) || existsSync(join(path, 'modules.json'))) return undefined;
  const header = folderHeader(path);
  const { architectures: classes } = header.config;
  return !classes || /CausalLM|LMHead|ConditionalGeneration/.test(String(classes)) ? header : undefined;
}

/** The size of a complete, supported language model with a tokenizer, from its headers; nothing for any other path. */
export function languageModelSizeAt(path: string): LanguageModelSize | undefined {
  try {
    const header = generatingHeaderOf(path);
    if (!header) return undefined;
    checkArchitecture(header.config);
    const shapes = weightShapes(header);
    const [[vocabulary = 0] = []] = shapes;
    return { weights: shapes.reduce((sum, shape) => sum + countOf(shape), 0), vocabulary };
  } catch {
    return undefined;
  }
}
