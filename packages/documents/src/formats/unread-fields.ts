/** Finds the text fields of a record that are not learned, by looking for them in what is: whichever rule made that. */

import { isAnswerField, isTaskField } from '../conversations/conversation.ts';
import { type Fields, isFields, isGiven, unquoted } from '../conversations/fields.ts';
import { isClassField } from '../conversations/named-pair.ts';
import { comparedCharacters, comparedTextsMax, nestedFieldsMax } from '../defaults.ts';

/** Codes and addresses have letters, but no words. Some scripts have no spaces. */
export const words: RegExp =
  /[\p{L}\p{M}\p{P}]\s+\p{L}|[\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff\u3040-\u9fff]{4}/u;

function* stringsIn(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value;
  else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value))
    for (const each of Array.isArray(value) ? value : Object.values(value)) yield* stringsIn(each);
}

/** By its end: a transcript's roles are renamed, and alternative answers often begin alike. */
function isIn(learned: string, text: string): boolean {
  const end = text
    .trim()
    .slice(-comparedCharacters)
    .replace(/^.*\n\nAssistant: /s, '');
  return learned.includes(end) || learned.includes(JSON.stringify(end).slice(1, -1));
}

/** Beside a plain text, a class may be meant as its answer, though it has no words. */
export const classFieldsIn = (record: Fields, learned: string): readonly string[] =>
  Object.keys(record).filter(
    (name) => isClassField(name) && isGiven(record[name]) && record[name] !== learned,
  );

/** Nested ones are named like `meta.title`. A list or a tree of messages is learned if any text in it is. */
export function* unreadFieldsIn(record: Fields, learned: string, depth = 0): Generator<string> {
  for (const [name, value] of Object.entries(record)) {
    if (value === learned || !isGiven(value)) continue;
    if (isFields(value) && !ArrayBuffer.isView(value) && name !== 'mapping' && depth < nestedFieldsMax) {
      for (const inner of unreadFieldsIn(value, learned, depth + 1)) yield `${name}.${inner}`;
      continue;
    }
    const isText = (text: string): boolean =>
      words.test(text) || (text === value && (isTaskField(name) || isAnswerField(name)));
    const texts = [...stringsIn(unquoted(value)).filter(isText).take(comparedTextsMax)];
    if (texts.length > 0 && !texts.some((text) => isIn(learned, text))) yield name;
  }
}
