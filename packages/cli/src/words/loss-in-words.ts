/** A training loss with its unit: nats per byte of text are shown as bits, whatever the tokens are. */
export function lossInWords(loss: number | undefined, unit: string): string {
  // An attached job's loss per byte is unknown, and recorded as 0.
  if (loss === undefined || (loss === 0 && unit === 'tokens')) return 'loss –';
  return unit === 'tokens' ? `${(loss / Math.LN2).toFixed(3)} bits/byte` : `loss ${loss.toFixed(3)}`;
}
