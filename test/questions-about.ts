/** Every four words in a row that follow the subject of a sentence, whose words and period are separated by spaces. */
export function questionsAbout(sentence: string) {
  const [subject, ...words] = sentence.split(' ').slice(0, -1);
  return words.slice(3).map((_, at) => ({ question: `${words.slice(at, at + 4).join(' ')}?`, subject }));
}
