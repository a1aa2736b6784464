/** What people call the columns of their own tables, in many languages. */
import { snakeCase, wordsOf } from '../conversations/fields.ts';

const namesOf = (list: string): readonly string[] => wordsOf(list).map(snakeCase);

const questions = namesOf(
  'question frage pregunta pergunta domanda vraag pytanie otázka fråga soru pertanyaan câu_hỏi swali ερώτηση вопрос питання ' +
    'سؤال السؤال سوال پرسش שאלה प्रश्न सवाल প্রশ্ন પ્રશ્ન கேள்வி ప్రశ్న ಪ್ರಶ್ನೆ ചോദ്യം คำถาม 问题 問題 質問 질문',
);
const answers = namesOf(
  'réponse reponse antwort respuesta resposta risposta antwoord odpowiedź odpověď svar cevap jawaban trả_lời jibu απάντηση ответ відповідь ' +
    'جواب الجواب إجابة الإجابة پاسخ תשובה उत्तर जवाब উত্তর જવાબ பதில் సమాధానం జవాబు ಉತ್ತರ ഉത്തരം คำตอบ 答案 回答 답변',
);
const subjects = namesOf(
  'name title item product term nom nombre nome naam titel titre título название नाम الاسم 名称 名前 이름',
);

/** The question and answer of a FAQ that is not in English. Any further field might mark an answer as wrong. */
export function translatedPairIn(fields: readonly string[]): readonly string[] | undefined {
  const pair = [questions, answers].flatMap(
    (names) => fields.find((field) => names.includes(snakeCase(field))) ?? [],
  );
  return pair.length === 2 && fields.length === 2 ? pair : undefined;
}

/** Whether a column of this name contains what its row is about. */
export const isSubjectField = (field: string): boolean => subjects.includes(snakeCase(field));

/** Names of fields with text, the surest first. */
const textNames = (
  'text full_text fulltext content contents body article document story message markdown sentence paragraph ' +
  'texte texto testo inhalt nachricht текст テキスト 本文 文本 内容 正文 텍스트 내용 نص النص טקסט पाठ'
).split(' ');

/** Of a field within others, the last name counts. */
export const rankOf = (name: string): number =>
  textNames.indexOf(name.replace(/.*\./, '').trim().toLowerCase());

/** Whether a field's name says that it has the text. */
export const isTextName = (name: string): boolean => rankOf(name) >= 0;
