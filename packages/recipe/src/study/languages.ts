/** How questions begin. Text in another language gets questions without a question word. */
const languages: readonly (readonly [commonWords: string, openings: string])[] = [
  [
    'the and of is to with that',
    'What|What is|What was|What did|What does|What are|Who|Who was|Who did|Who is|When did|When is|Where is|Where did|Which|How many|How much|How long|How do|Why did|In what year did|What kind of|What is the name of',
  ],
  [
    'el los las y del por una es',
    '¿Qué|¿Cuál es|¿Cuál fue|¿Quién|¿Cuándo|¿Dónde|¿Cuántos|¿Cuánto|¿Cómo se llama|¿Cómo|¿Por qué|¿En qué año|¿Qué tipo de',
  ],
  [
    'le les et des est une du dans',
    "Que|Quel est|Quelle|Qui|Quand|Où|Combien de|Comment|Pourquoi|En quelle année|Qu'est-ce que",
  ],
  [
    'der die und das ist mit den ein',
    'Was|Was ist|Wer|Wer hat|Wann|Wo|Wo ist|Welche|Wie viele|Wie heißt|Wie|Warum|In welchem Jahr',
  ],
  ['os do da em uma não com é', 'O que|Qual é|Quem|Quando|Onde|Quantos|Quanto|Como|Por que|Em que ano'],
  ['il di che è della per gli nel', 'Che cosa|Qual è|Quale|Chi|Quando|Dove|Quanti|Come|Perché|In che anno'],
  ['het een van voor zijn op niet', 'Wat|Wat is|Wie|Wanneer|Waar|Welke|Hoeveel|Hoe|Waarom'],
  ['и в не на что с по', 'Что|Кто|Когда|Где|Какой|Сколько|Как|Почему|В каком году'],
];

/** A language's common words make up at least this share of its text. */
const commonShareMin = 0.03;

export function questionOpeningsOf(text: string): readonly string[] {
  const words = text.toLowerCase().split(/\s+/);
  const counts = languages.map(([list]) => {
    const common = new Set(list.split(' '));
    return words.filter((word) => common.has(word)).length;
  });
  const most = Math.max(...counts, commonShareMin * words.length);
  return languages[counts.indexOf(most)]?.[1].split('|') ?? [''];
}

/** For a text that is too short to count in: by words that other languages lack. */
export const seemsEnglish = (text: string): boolean =>
  /(?<!\S)(?:the|and|with|that|this|what|who|when|where|which|how|why|does|did|can|should|your?|there|it|from|about|^is|^are|^do (?:i|we))(?![\p{L}-])/iu.test(
    text,
  ) && !/\p{Lo}|\p{sc=Cyrillic}/u.test(text);

export function questionMarkOf(text: string): string {
  if (/\p{sc=Arabic}/u.test(text)) return '؟';
  return /[\p{sc=Han}\p{sc=Hiragana}]/u.test(text) ? '？' : '?';
}

export const unspaced: RegExp =
  /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Khmer}\p{sc=Lao}\p{sc=Myanmar}]/u;
let segmenter: Intl.Segmenter | undefined;

export function wordsOf(text: string): string[] {
  if (!unspaced.test(text)) return text.match(/[\p{L}\p{N}](?:\S*[\p{L}\p{M}\p{N}])?/gu) ?? [];
  segmenter ??= new Intl.Segmenter('en', { granularity: 'word' });
  const segments = [...segmenter.segment(text)];
  return segments.filter(({ isWordLike }) => isWordLike).map(({ segment }) => segment);
}
