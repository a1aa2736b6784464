/** The chance that a member scores higher than a text that is none: 0.5 says nothing, 1 tells them all apart. */
export function auc(members: readonly number[], others: readonly number[]): number {
  const scores = [
    ...members.map((score) => ({ score, isMember: true })),
    ...others.map((score) => ({ score, isMember: false })),
  ].toSorted((a, b) => a.score - b.score);
  let wins = 0;
  for (let start = 0, below = 0; start < scores.length;) {
    let end = start;
    while (end < scores.length && scores[end]?.score === scores[start]?.score) end++;
    const equal = scores.slice(start, end);
    const won = equal.filter(({ isMember }) => isMember).length;
    wins += won * (below + (equal.length - won) / 2);
    below += equal.length - won;
    start = end;
  }
  return wins / (members.length * others.length);
}
