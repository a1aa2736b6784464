/** What a training of either side reached. */
export interface Outcome {
  /** On the test text, the mean over the languages. */
  readonly bitsPerByte: number;
  /** Of all peers, as far as they reached the shared model. */
  readonly tokensPerSecond: number;
  /** The mean over the peers. */
  readonly sentBytes: number;
  readonly rounds: number;
}

export function printOutcome(
  name: string,
  { bitsPerByte, tokensPerSecond, sentBytes, rounds }: Outcome,
): void {
  console.log(
    `${name}: ${bitsPerByte.toFixed(3)} bits per byte, ${tokensPerSecond.toFixed(0)} tokens/s, ` +
      `${(sentBytes / 1e6).toFixed(1)} MB sent by each, ${rounds} rounds`,
  );
}
