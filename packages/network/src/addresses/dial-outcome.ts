/**
 * The result of a dial. `silent`: timeout; `refused`: nothing listens on the port; `unknown-name`: DNS lookup failed;
 * `no-route`: no route to the host; `other-peer`: a different peer id responded; `not-admitted`: this node does not
 * admit that peer; `no-handshake`: the remote requires a different secret, refuses this node, or is not a peer;
 * `foreign`: a private address of another network; `other-run`: the peer is in another run; `failed`: any other
 * failure, such as a program that is not a peer.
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
