/** Decides what a peer studies, by measured tokens. The plan, the review and the peer all ask here. */

import { createRandom, KiB, withHint } from '@murmuration/base';
import { clozeOf, type Item, isPassage, shortAnswers, turnsOf } from '@murmuration/recipe/ingredients';
import { effort, namedFilesMax, passageLength, studied } from './defaults.ts';
import { type Encoding, encoderOf } from './encode-exchange.ts';
import { itemsOf, readStudyTexts, type StudyFiles, type Text } from './read-items.ts';

export interface Entry {
  readonly item: Item;
  /** The context that it needs; 0 if it has no answer. */
  readonly length: number;
  /** Of a usual sample. */
  readonly tokens: number;
}

export interface Syllabus {
  readonly entries: readonly Entry[];
  readonly files: readonly string[];
  /** Tokens to train on until all is learned. */
  readonly work: number;
  readonly warnings: readonly string[];
}

type Measure = (item: Item) => Entry;

function createMeasure({ tokenizer }: Encoding): Measure {
  const encode = encoderOf({ tokenizer, context: Number.POSITIVE_INFINITY });
  const template = encode(turnsOf(['?', '.'])).length;
  const count = (text: string): number => tokenizer.encode(text).length;
  const random = createRandom('measure');
  return (item) => {
    if ('turns' in item) {
      const { length } = encode(item.turns);
      return { item, length, tokens: length };
    }
    const answer = count(item.text);
    const question = count(item.question ?? clozeOf(item, random));
    const unsaid = item.question ? 0 : shortAnswers.share * Math.max(0, answer - shortAnswers.tokens);
    return {
      item,
      length: template && template + question + answer,
      tokens: effort.templateTokens + question + answer - unsaid,
    };
  };
}

/** Shortens the passages of a text until they fit the context. A context that all fit changes nothing. */
async function entriesOf(text: Text, path: string, measure: Measure, context: number): Promise<Entry[]> {
  for (let lengthMax: number = passageLength.max; ; lengthMax = Math.floor((2 / 3) * lengthMax)) {
    const entries = (await itemsOf(text, path, lengthMax)).map(measure);
    const fit = entries.every(({ item, length }) => 'turns' in item || length <= context);
    if (fit || lengthMax < 2 * passageLength.min) return entries;
  }
}

/** Dialogues teach a manner rather than facts. */
const isDialogue = ({ item }: Entry): boolean =>
  'turns' in item && item.turns.filter(({ role }) => role === 'assistant').length > 1;

function obstacleIn(entries: readonly Entry[], context: number): string | undefined {
  if (entries.length === 0) return 'no sentence or conversation was found in the data';
  if (2 * entries.filter(isDialogue).length >= entries.length)
    return 'the data are mostly multi-turn dialogues';
  if (entries.every(({ length }) => length === 0)) return 'the chat template leaves no answer to learn';
  return 2 * entries.filter(({ length }) => length > context).length > entries.length
    ? `most questions and answers exceed the run's context of ${context} tokens`
    : undefined;
}

function beyondBudget(rest: readonly string[], begun: ReadonlySet<string>): string {
  const names = rest.slice(0, namedFilesMax).map((path) => (begun.has(path) ? `the rest of ${path}` : path));
  const more = rest.length > names.length ? `, and the ${rest.length - names.length} files after that` : '';
  return withHint(
    `The data exceed the time budget of study material. Not trained on: ${names.join(', ')}${more}.`,
    'Name the important files first in --data, leave others out with --exclude, or give them to another peer.',
  );
}

/** In the order of the files. Returns the reason if the data do not suit study material. */
export async function readSyllabus(init: StudyFiles & Encoding): Promise<Syllabus | string> {
  const { memorize, context } = init;
  const { files, unread } = await readStudyTexts(init, memorize ? studied.readBytesMax : studied.bytesMax);
  if (!memorize && unread.length > 0)
    return `the data exceed ${studied.bytesMax / KiB} KiB, and memorizing was not chosen`;
  const texts = files.flatMap(({ path, texts }) => texts.map((text) => ({ path, text })));
  if (texts.filter(({ text }) => text[0]?.turns).length > studied.conversationsMax)
    return `the data exceed ${studied.conversationsMax} conversations`;
  const measure = createMeasure(init);
  const entries: Entry[] = [];
  const [begun, beyond] = [new Set<string>(), new Set<string>()];
  let work = 0;
  const isFull = (): boolean => memorize === true && work >= studied.workMax;
  for (const { path, text } of texts) {
    if (isFull()) beyond.add(path);
    else
      for (const entry of await entriesOf(text, path, measure, context)) {
        (isFull() ? beyond : begun).add(path);
        if (isFull()) break;
        entries.push(entry);
        work += entry.tokens * effort.epochs[isPassage(entry.item) ? 'passage' : 'conversation'];
      }
  }
  const rest = [...new Set([...beyond, ...unread])];
  return (
    obstacleIn(entries, context) ?? {
      entries: entries.filter(({ length }) => length > 0),
      files: [...begun],
      work,
      warnings: rest.length > 0 ? [beyondBudget(rest, begun)] : [],
    }
  );
}
