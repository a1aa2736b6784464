/**
 * What came of a dial. `silent`: no answer in time; `refused`: a machine answered, no program listens there;
 * `unknown-name`: the name has no address; `no-route`: this machine has no way there; `other-peer`: a peer with another
 * id answered; `not-admitted`: our owner lets this peer not connect; `no-handshake`: what answers is of a closed run
 * whose secret we lack, refuses us, or is no peer; `foreign`: a private address of another network; `other-run`: the peer follows
 * another run; `failed`: anything else, such as a program that is no peer.
 */
export type DialOutcome =
  | 'connected'
  | 'silent'
  | 'refused'
  | 'unknown-name'
  | 'no-route'
  | 'other-peer'
  | 'other-run'
  | 'not-admitted'
  | 'no-handshake'
  | 'foreign'
  | 'failed';

const patterns: readonly (readonly [RegExp, DialOutcome])[] = [
  [/ECONNREFUSED/, 'refused'],
  [/ENOTFOUND|EAI_AGAIN|ENODATA|could not resolve|no such name/i, 'unknown-name'],
  [/ENETUNREACH|EHOSTUNREACH|EADDRNOTAVAIL|EAFNOSUPPORT|EPERM|EACCES/, 'no-route'],
  [/UnexpectedPeer|does not match expected|payload identity key/i, 'other-peer'],
  [/gater\.(allowDialPeer|denyOutbound)/, 'not-admitted'],
  [/EncryptionFailed|ConnectionClosed/, 'no-handshake'],
  [/DialDenied|gater|denied/i, 'foreign'],
  // libp2p aborts a dial when its own time is over, and says no more than that.
  [/Timeout|ETIMEDOUT|timed? ?out|not done within|AbortError/i, 'silent'],
];

/** All that an error and its causes say. */
function wordsOf(error: unknown, depth = 0): string {
  if (!(error instanceof Error) || depth > 4) return String(error);
  const { name, message, cause } = error;
  const parts = error instanceof AggregateError ? error.errors : [];
  const code = 'code' in error ? String(error.code) : '';
  const inner = [cause, ...parts].filter(Boolean).map((part: unknown) => wordsOf(part, depth + 1));
  return [name, code, message, ...inner].join(' ');
}

/** Tells from the error of a failed dial what happened. */
export function outcomeOf(error: unknown): DialOutcome {
  const words = wordsOf(error);
  return patterns.find(([pattern]) => pattern.test(words))?.[1] ?? 'failed';
}
