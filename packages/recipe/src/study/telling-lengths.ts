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
export function tellingLengths(answers: readonly Tokens[]): readonly number[] {
  const sorted = answers.toSorted(byTokens);
  const lengths = new Map(
    sorted.map((own, at) => [
      own,
      1 + Math.max(sharedLength(own, sorted[at - 1]), sharedLength(own, sorted[at + 1])),
    ]),
  );
  return answers.map((own) => lengths.get(own) as number);
}
