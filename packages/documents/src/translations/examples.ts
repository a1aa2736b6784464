/** The examples that one sentence in several languages makes: an instruction and its answer, in both directions. */
import { hash } from 'node:crypto';
import { type Conversation, conversationOf } from '../conversations/turns.ts';
import { pairedLanguagesMax } from '../defaults.ts';

export interface Sentence {
  readonly language: string;
  readonly text: string;
}

export interface Example extends Conversation {
  readonly group: string;
  /** Its sentences. */
  readonly from: Sentence;
  readonly to: Sentence;
}

/** In this letter case only: `na` and `nan` are words. */
const missing = /^(N\/A|NULL|NaN|\\N|[\s?–—-]*)$/;
/** Of Excel, Google Sheets and LibreOffice, in any language; or the formula itself. */
const formulaError =
  /^(#[¡¿]?[\p{Lu}\d/_.]+[!?]|#(N\/[ADB]|NV|N\.D\.|Н\/Д|GETTING_DATA)|#{3,}|Err:\d{3}|=[A-Z.]+\(.*\))$/su;
/** `GOOGLETRANSLATE` shows it until it has an answer. */
const loading =
  /^(Loading|Wird geladen|Chargement( en cours)?|Cargando|Carregando|Caricamento|Загрузка) ?(\.{3}|…)$/;

/** Without placeholders. In the texts of a program, "Loading..." is a sentence: then all end alike. */
export function withoutPlaceholders(sentences: readonly Sentence[]): readonly Sentence[] {
  const filled = sentences.filter(({ text }) => !missing.test(text) && !formulaError.test(text));
  const isWaiting = filled.some(({ text }) => !/(\.{3}|…)$/.test(text));
  return isWaiting ? filled.filter(({ text }) => !loading.test(text)) : filled;
}

const compare = (one: string, other: string): number => Number(one > other) - Number(one < other);

/**
 * The order of a few sentences does not matter, so a pair has one `group` in all files. Of many, the first is paired with
 * each of the others. A privacy budget knows the examples by their sentences, as it does a column that is read as text.
 */
export function examplesOf(given: readonly Sentence[]): readonly Example[] {
  const hasPivot = given.length > pairedLanguagesMax;
  const sentences = hasPivot
    ? given
    : given.toSorted((one, other) => compare(one.language, other.language) || compare(one.text, other.text));
  const group = hash('sha256', JSON.stringify(sentences).normalize(), 'base64');
  const identities = new Set<string>();
  return sentences.flatMap((from, at) =>
    (hasPivot && at > 0 ? sentences.slice(0, 1) : sentences).flatMap((to) => {
      if (from.language === to.language) return [];
      const conversation = conversationOf([
        { role: 'user', content: `Translate from ${from.language} to ${to.language}:\n${from.text}` },
        { role: 'assistant', content: to.text },
      ]) as Conversation;
      const identity = identities.has(from.text) ? undefined : from.text;
      identities.add(from.text);
      return { ...conversation, identity, group, from, to };
    }),
  );
}
