/** chrF (Popović 2015) with sacreBLEU's defaults: character n-grams up to 6, β = 2, no white space, summed over the corpus. */

const orders = [1, 2, 3, 4, 5, 6];
const betaSquared = 4;

export type AnswerPair = readonly [answer: string, reference: string];

function gramsOf(text: string, order: number): readonly string[] {
  const letters = [...text.replace(/\p{White_Space}/gu, '')];
  return letters.slice(order - 1).map((_, at) => letters.slice(at, at + order).join(''));
}

/** From 0 to 100. */
export function chrF(pairs: readonly AnswerPair[]): number {
  let [precision, recall, counted] = [0, 0, 0];
  for (const order of orders) {
    let [given, wanted, matches] = [0, 0, 0];
    for (const [answer, reference] of pairs) {
      const [ours, theirs] = [gramsOf(answer, order), gramsOf(reference, order)];
      const unmatched = Map.groupBy(theirs, (gram) => gram);
      if (theirs.length > 0) given += ours.length;
      wanted += theirs.length;
      matches += ours.filter((gram) => unmatched.get(gram)?.pop()).length;
    }
    if (given === 0) continue;
    precision += matches / given;
    recall += matches / wanted;
    counted++;
  }
  return (
    precision && (100 * (1 + betaSquared) * precision * recall) / (betaSquared * precision + recall) / counted
  );
}
