/**
 * Study material: a small data set as questions and answers. A sentence of a document answers cloze questions, and a
 * conversation's answer follows rewordings of its prompt. A sample is a function of the files, a seed and a position, so
 * nothing is stored. All facts are trained on: validation holds out prompts instead.
 */
import { parse } from 'node:path';
import { createRandom, type DataSettings, dataSettingsOf, KiB, type Random } from '@murmuration/base';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import { readBeginning } from '../documents/read-beginning.ts';
import type { TextPiece, TextTaker } from '../documents/text-taker.ts';
import { createPermutation } from '../sampling/permutation.ts';
import { faqClozeShare, quiz, rewordedShare, shortAnswers, studied } from './defaults.ts';
import { type Encoding, encodeTurns, turnsOf } from './encode-exchange.ts';
import { type Passage, passagesOf } from './passages.ts';
import { clozeOf, reworded } from './questions.ts';

/** One thing to learn. */
type Item = Passage | { readonly turns: readonly Turn[] };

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

export interface StudyInit extends Encoding, DataSettings {
  readonly paths: readonly string[];
  /** For training samples, where it differs: a part also learns the prompts. */
  readonly trainingTokenizer?: Tokenizer | undefined;
}

/** `undefined` beyond `studied.bytesMax`. Adds the paths that it reads to `files`. */
async function readItems(init: StudyInit, files: string[]): Promise<readonly Item[] | undefined> {
  const items: Item[] = [];
  const pieces: TextPiece[] = [];
  const taker: TextTaker = {
    recall: () => undefined,
    take: (piece) => void pieces.push({ ...piece, bytes: Uint8Array.from(piece.bytes) }),
    keep({ path }) {
      files.push(path);
      const name = parse(path).name.replace(/[_-]+/g, ' ');
      const document: Uint8Array[] = [];
      for (const { bytes, isContinued, turns } of pieces.splice(0)) {
        if (turns) items.push({ turns });
        else document.push(bytes);
        if (path && !turns && !isContinued)
          items.push(...passagesOf(Buffer.concat(document.splice(0)).toString(), name));
      }
      return 0;
    },
    drop: () => void pieces.splice(0),
  };
  return (
    (await readBeginning(init.paths, taker, { ...dataSettingsOf(init), bytesMax: studied.bytesMax })) && items
  );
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

const isDialogue = (item: Item): boolean =>
  'turns' in item && item.turns.filter(({ role }) => role === 'assistant').length > 1;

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
  readonly obstacle?: string;
}

/**
 * `undefined` with `memorize: false`, without a chat template, for too much data, and for dialogues, which teach a manner
 * rather than facts.
 */
export async function readStudyMaterial(init: StudyInit): Promise<StudyMaterial | undefined> {
  return (await readStudy(init)).material;
}

export async function readStudy(init: StudyInit): Promise<Study> {
  if (init.memorize === false) return {};
  const { tokenizer, trainingTokenizer, context } = init;
  if (!tokenizer.applyChatTemplate) return { obstacle: 'the model has no chat template' };
  const files: string[] = [];
  const all = await readItems(init, files);
  if (!all) return { obstacle: `the data exceed ${studied.bytesMax / KiB} KiB` };
  if (all.length === 0) return { obstacle: 'no sentence or conversation was found in the data' };
  const chats = all.filter((item) => 'turns' in item);
  if (chats.length > studied.conversationsMax)
    return { obstacle: `the data exceed ${studied.conversationsMax} conversations` };
  if (2 * chats.filter(isDialogue).length >= all.length)
    return { obstacle: 'the data are mostly multi-turn dialogues' };
  const whole = { tokenizer, context: Number.POSITIVE_INFINITY };
  const lengthOf = (item: Item): number =>
    encodeTurns('turns' in item ? item.turns : turnsOf([item.text, item.text]), whole).length;
  const lengths = all.map(lengthOf);
  const items = all.filter((_, at) => lengths[at]);
  if (items.length === 0) return { obstacle: 'the chat template leaves no answer to learn' };
  if (2 * lengths.filter((length) => length > context).length > all.length)
    return { obstacle: `most questions and answers exceed the run's context of ${context} tokens` };

  function draw(
    seed: string,
    position: number,
    isNew = false,
  ): { readonly turns: readonly Turn[]; readonly isShort: boolean } {
    const order = createPermutation(items.length, `${seed}/pass ${Math.floor(position / items.length)}`);
    const item = items[order(position % items.length)] as Item;
    const random = createRandom(`${seed}/${position}`);
    return {
      turns: ask(item, random, isNew),
      isShort: 'text' in item && !item.question && random.unit() < shortAnswers.share,
    };
  }
  const passages = items.filter((item) => 'text' in item && !item.question).length;
  const material: StudyMaterial = {
    passages,
    conversations: items.length - passages,
    files,
    turnsAt: (seed, position) => draw(seed, position).turns,
    sampleAt(seed, position) {
      const { turns, isShort } = draw(seed, position);
      const sample = encodeTurns(turns, init, isShort ? shortAnswers.tokens : context);
      return trainingTokenizer
        ? encodeTurns(turns, { tokenizer: trainingTokenizer, context }, sample.length)
        : sample;
    },
    quiz: () =>
      Array.from(
        { length: Math.min(quiz.promptsMax, Math.max(quiz.promptsMin, items.length >> 1)) },
        (_, at) => encodeTurns(draw('quiz', at, true).turns, init, quiz.answerTokens),
      ),
  };
  const order = createPermutation(items.length, 'show');
  return {
    material,
    quotes: (count) => items.slice(0, count).map((_, at) => quoteOf(items[order(at)] as Item)),
  };
}
