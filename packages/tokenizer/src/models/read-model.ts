import { toByteLetters } from '../byte-letters.ts';
import { supportedOf } from '../supported.ts';
import { createBytePairModel } from './byte-pairs.ts';
import type { Model } from './model.ts';
import { createUnigramModel, type UnigramSettings } from './unigram.ts';
import { cacheWords } from './word-cache.ts';
import { createWordLevelModel } from './word-level.ts';
import { createWordPieceModel, type WordPieceSettings } from './word-piece.ts';

export interface ModelSettings {
  readonly type?: string;
  readonly vocab: Readonly<Record<string, number>> | readonly (readonly [text: string, score: number])[];
  readonly [setting: string]: unknown;
}

const models: Readonly<Record<string, (settings: never, isOfBytes: boolean) => Model>> = {
  BPE: createBytePairModel,
  Unigram: (settings: UnigramSettings) => cacheWords(createUnigramModel(settings)),
  WordPiece: (settings: WordPieceSettings) => cacheWords(createWordPieceModel(settings)),
  WordLevel: createWordLevelModel,
};

/** @param isOfBytes The model's words are letters that stand for bytes, and text is what it gets. */
export function readModel(settings: ModelSettings, isOfBytes: boolean): Model {
  const type = settings.type ?? guessType(settings);
  const read = supportedOf(models, 'model type', type);
  const hasSigns = Boolean(settings.end_of_word_suffix || settings.continuing_subword_prefix);
  const takesBytes = isOfBytes && type === 'BPE' && !hasSigns;
  const model = read(settings as never, takesBytes);
  if (isOfBytes === takesBytes) return model;
  return (text, from, to, tokens) => {
    const letters = toByteLetters(text.slice(from, to));
    model(letters, 0, letters.length, tokens);
  };
}

/** Files of earlier versions do not name the model. */
function guessType(settings: ModelSettings): string {
  if ('merges' in settings) return 'BPE';
  if (Array.isArray(settings.vocab)) return 'Unigram';
  return 'continuing_subword_prefix' in settings ? 'WordPiece' : 'WordLevel';
}
