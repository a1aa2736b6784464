/**
 * Study material: a small data set as questions and answers. A sentence of a document answers cloze questions, and a
 * conversation's answer follows rewordings of its prompt. A sample is a function of the files, a seed and a position, so
 * nothing is stored. All facts are trained on: validation holds out prompts instead.
 */
import { createPermutation, createRandom, type Random } from '@murmuration/base';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import { faqClozeShare, quiz, rewordedShare, shortAnswers } from './defaults.ts';
import { type Encode, type Item, isPassage, turnsOf } from './item.ts';
import { type Lesson, lessonsOf } from './lessons.ts';
import { clozeOf, reworded } from './questions.ts';

type Tokens = ArrayLike<number>;

function sharedLength(left: Tokens, right: Tokens = []): number {
  let at = 0;
  while (at < left.length && left[at] === right[at]) at++;
  return at;
}

function byTokens(left: Tokens, right: Tokens): number {
  const at = sharedLength(left, right);
  return (left[at] ?? -1) - (right[at] ?? -1);
}

/** For each answer, how many of its first tokens tell it from all others. */
function tellingLengths(answers: readonly Tokens[]): readonly number[] {
  const sorted = answers.toSorted(byTokens);
  const lengths = new Map(
    sorted.map((own, at) => [
      own,
      1 + Math.max(sharedLength(own, sorted[at - 1]), sharedLength(own, sorted[at + 1])),
    ]),
  );
  return answers.map((own) => lengths.get(own) as number);
}

export interface StudyMaterial {
  readonly passages: number;
  /** With the questions of a FAQ, which need the same recipe. */
  readonly conversations: number;
  readonly files: readonly string[];
  /** The exchange at a position of an endless order, in which each pass has every item once. */
  turnsAt(seed: string, position: number): readonly Turn[];
  /** Its tokens; empty if the prompt does not fit the context. */
  sampleAt(seed: string, position: number): Uint32Array;
  /** Training samples from a position on. Graded ones decide which follow. */
  exercises(seed: string, from: number): Iterator<Exercise, never>;
  /** Samples with prompts that are drawn apart from those of training. */
  quiz(): readonly Uint32Array[];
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

/** A sample, and who needs to know how the model did on it. */
type Exercise = Pick<Lesson, 'grade'> & { readonly sample: Uint32Array };

interface MaterialInit extends Pick<StudyMaterial, 'files'> {
  readonly items: readonly Item[];
  readonly tokenizer: Pick<Tokenizer, 'encode'>;
  readonly encode: Encode;
  /** For training samples, where it differs. */
  readonly encodeTrained: Encode | undefined;
}

export function createStudyMaterial(init: MaterialInit): StudyMaterial {
  const { items, files, tokenizer } = init;
  const telling = tellingLengths(items.map((item) => ('text' in item ? tokenizer.encode(item.text) : [])));
  const openings = telling.map((length) => Math.max(shortAnswers.tokens, length));
  function encode(turns: readonly Turn[], answerTokens: number | undefined): Uint32Array {
    const sample = init.encode(turns, answerTokens);
    return init.encodeTrained?.(turns, sample.length) ?? sample;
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
      return encode(turns, isShort ? opening : undefined);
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
        yield { sample: encode(turns, isShort ? openings[item] : undefined), grade };
      }
    },
    quiz: () =>
      Array.from(
        { length: Math.min(quiz.promptsMax, Math.max(quiz.promptsMin, items.length >> 1)) },
        (_, at) => {
          const { turns, opening } = draw('quiz', at, true);
          return init.encode(turns, Math.max(quiz.answerTokens, opening));
        },
      ),
  };
}
