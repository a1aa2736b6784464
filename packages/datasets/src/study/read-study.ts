import { createPermutation } from '@murmuration/base';
import { createStudyMaterial, type Item, type StudyMaterial } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { effort } from './defaults.ts';
import { type Encoding, encoderOf } from './encode-exchange.ts';
import type { StudyFiles } from './read-items.ts';
import { readSyllabus } from './syllabus.ts';

export interface StudyInit extends Encoding, StudyFiles {
  /** For training samples, where it differs: a part also learns the prompts. */
  readonly trainingTokenizer?: Tokenizer | undefined;
}

/** As the files have it. An answer may be a mere label, so the beginning of its prompt precedes it. */
function quoteOf(item: Item): string {
  if ('text' in item) return item.text;
  const last = (wanted: string): string => item.turns.findLast(({ role }) => role === wanted)?.content ?? '';
  return `${last('user').replace(/^(.{70}).+/su, '$1…')} → ${last('assistant')}`;
}

/** Study material, or why the data do not suit it. Neither with `memorize: false`. */
interface Study {
  readonly material?: StudyMaterial;
  /** Up to `count` of its sentences and exchanges. */
  quotes?(count: number): readonly string[];
  /** In tokens: of an epoch, and of the longest sample. */
  readonly size?: { readonly tokens: number; readonly longest: number };
  /** Until it is learned, on one CPU core. */
  readonly minutes?: number;
  /** Name what exceeds the time budget. */
  readonly warnings?: readonly string[];
  readonly obstacle?: string;
}

/** `weights` is the model's size, for the time. */
export async function readStudy(init: StudyInit & { readonly weights?: number | undefined }): Promise<Study> {
  if (init.memorize === false) return {};
  if (!init.tokenizer.applyChatTemplate) return { obstacle: 'the model has no chat template' };
  const syllabus = await readSyllabus(init);
  if (typeof syllabus === 'string') return { obstacle: syllabus };
  const { entries, files, work, warnings } = syllabus;
  const { tokenizer, trainingTokenizer, context } = init;
  const items = entries.map(({ item }) => item);
  const encodeTrained = trainingTokenizer && encoderOf({ tokenizer: trainingTokenizer, context });
  const order = createPermutation(entries.length, 'show');
  return {
    material: createStudyMaterial({ items, files, tokenizer, encode: encoderOf(init), encodeTrained }),
    quotes: (count) => items.slice(0, count).map((_, at) => quoteOf(items[order(at)] as Item)),
    size: {
      tokens: entries.reduce((sum, { tokens }) => sum + tokens, 0),
      longest: entries.reduce((most, { length }) => Math.max(most, length), 0),
    },
    ...(init.weights && { minutes: Math.ceil((work * init.weights * effort.seconds) / 60) }),
    warnings,
  };
}
