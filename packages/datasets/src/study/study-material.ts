/**
 * Study material: a small data set as questions and answers. A sentence of a document answers cloze questions, and a
 * conversation's answer follows rewordings of its prompt. A sample is a function of the files, a seed and a position, so
 * nothing is stored. All facts are trained on: validation holds out prompts instead.
 */
import { createRandom, type Random } from '@murmuration/base';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import { createPermutation } from '../sampling/permutation.ts';
import { effort, faqClozeShare, quiz, rewordedShare, shortAnswers } from './defaults.ts';
import { type Encoding, encodeTurns, turnsOf } from './encode-exchange.ts';
import { type Lesson, lessonsOf } from './lessons.ts';
import { clozeOf, reworded } from './questions.ts';
import type { Item, StudyFiles } from './read-items.ts';
import { isPassage, readSyllabus, type Syllabus } from './syllabus.ts';
import { tellingLengths } from './telling-lengths.ts';

export interface StudyMaterial {
  readonly passages: number;
  /** With the questions of a FAQ, which need the same recipe. */
  readonly conversations: number;
  readonly files: readonly string[];
  /** The exchange at a position of an endless order, in which each pass has every item once. */
  turnsAt(seed: string, position: number): readonly Turn[];
  /** Its tokens; empty if the prompt does not fit the context. */
  sampleAt(seed: string, position: number): Uint32Array;
  /** Samples with prompts that are drawn apart from those of training. */
  quiz(): readonly Uint32Array[];
}

export interface StudyInit extends Encoding, StudyFiles {
  /** For training samples, where it differs: a part also learns the prompts. */
  readonly trainingTokenizer?: Tokenizer | undefined;
}

function ask(item: Item, random: Random, isNew: boolean): readonly Turn[] {
  const vary = (prompt: string): string =>
    isNew || random.unit() < rewordedShare ? reworded(prompt, random) : prompt;
  if ('text' in item) {
    const { question, text } = item;
    if (!question) return turnsOf([clozeOf(item, random), text]);
    const isCloze = random.unit() < faqClozeShare;
    return turnsOf([
      isCloze ? clozeOf({ ...item, text: `${question} ${text}` }, random) : vary(question),
      text,
    ]);
  }
  const first = item.turns.findIndex(({ role }) => role === 'user');
  return item.turns.map((turn, at) => (at === first ? { ...turn, content: vary(turn.content) } : turn));
}

/** As the files have it. An answer may be a mere label, so the beginning of its prompt precedes it. */
function quoteOf(item: Item): string {
  if ('text' in item) return item.text;
  const last = (wanted: string): string => item.turns.findLast(({ role }) => role === wanted)?.content ?? '';
  return `${last('user').replace(/^(.{70}).+/su, '$1…')} → ${last('assistant')}`;
}

/** A sample, and who needs to know how the model did on it. */
type Exercise = Pick<Lesson, 'grade'> & { readonly sample: Uint32Array };

export interface Course extends StudyMaterial {
  /** Training samples from a position on. Graded ones decide which follow. */
  exercises(seed: string, from: number): Iterator<Exercise, never>;
}

/** Study material, or why the data do not suit it. Neither with `memorize: false`. */
interface Study {
  readonly material?: Course;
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

/**
 * `undefined` with `memorize: false`, without a chat template, for too many conversations, and for dialogues, which teach a manner
 * rather than facts.
 */
export async function readStudyMaterial(init: StudyInit): Promise<StudyMaterial | undefined> {
  return (await readStudy(init)).material;
}

function materialOf({ entries, files }: Syllabus, init: StudyInit): Course {
  const { tokenizer, trainingTokenizer, context } = init;
  const items = entries.map(({ item }) => item);
  const telling = tellingLengths(items.map((item) => ('text' in item ? tokenizer.encode(item.text) : [])));
  const openings = telling.map((length) => Math.max(shortAnswers.tokens, length));
  function encode(turns: readonly Turn[], answerTokens: number | undefined): Uint32Array {
    const sample = encodeTurns(turns, init, answerTokens);
    return trainingTokenizer
      ? encodeTurns(turns, { tokenizer: trainingTokenizer, context }, sample.length)
      : sample;
  }
  function draw(
    seed: string,
    position: number,
    isNew = false,
  ): { readonly turns: readonly Turn[]; readonly isShort: boolean; readonly opening: number } {
    const order = createPermutation(items.length, `${seed}/pass ${Math.floor(position / items.length)}`);
    const at = order(position % items.length);
    const item = items[at] as Item;
    const random = createRandom(`${seed}/${position}`);
    return {
      turns: ask(item, random, isNew),
      isShort: isPassage(item) && random.unit() < shortAnswers.share,
      opening: openings[at] as number,
    };
  }
  const passages = items.filter(isPassage).length;
  return {
    passages,
    conversations: items.length - passages,
    files,
    turnsAt: (seed, position) => draw(seed, position).turns,
    sampleAt(seed, position) {
      const { turns, isShort, opening } = draw(seed, position);
      return encode(turns, isShort ? opening : context);
    },
    *exercises(seed, from) {
      const lessons = lessonsOf(
        items.map((item, at) => (isPassage(item) ? openings[at] : undefined)),
        seed,
        from,
      );
      for (let position = from; ; position++) {
        const { item, isShort, grade } = lessons.next().value;
        const turns = ask(items[item] as Item, createRandom(`${seed}/${position}`), false);
        yield { sample: encode(turns, isShort ? openings[item] : context), grade };
      }
    },
    quiz: () =>
      Array.from(
        { length: Math.min(quiz.promptsMax, Math.max(quiz.promptsMin, items.length >> 1)) },
        (_, at) => {
          const { turns, opening } = draw('quiz', at, true);
          return encodeTurns(turns, init, Math.max(quiz.answerTokens, opening));
        },
      ),
  };
}

/** `weights` is the model's size, for the time. */
export async function readStudy(init: StudyInit & { readonly weights?: number | undefined }): Promise<Study> {
  if (init.memorize === false) return {};
  if (!init.tokenizer.applyChatTemplate) return { obstacle: 'the model has no chat template' };
  const syllabus = await readSyllabus(init);
  if (typeof syllabus === 'string') return { obstacle: syllabus };
  const { entries, work, warnings } = syllabus;
  const order = createPermutation(entries.length, 'show');
  return {
    material: materialOf(syllabus, init),
    quotes: (count) => entries.slice(0, count).map((_, at) => quoteOf(entries[order(at)]?.item as Item)),
    size: {
      tokens: entries.reduce((sum, { tokens }) => sum + tokens, 0),
      longest: entries.reduce((most, { length }) => Math.max(most, length), 0),
    },
    ...(init.weights && { minutes: Math.ceil((work * init.weights * effort.seconds) / 60) }),
    warnings,
  };
}
