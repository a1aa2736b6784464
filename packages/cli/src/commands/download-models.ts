import type { ModelUse } from '@murmuration/run';
import { resolveModelOptions } from '@murmuration/run';
import { withPreparation } from '../terminal/preparation-view.ts';

/** The options with paths for the Hugging Face names in `--model` and `--tokenizer`. Shows the downloads. */
export const downloadModels = <Options extends { readonly model?: string; readonly tokenizer?: string }>(
  options: Options,
  use: ModelUse = { kind: 'evaluation' },
): Promise<Options> => withPreparation((following) => resolveModelOptions(options, use, following));
