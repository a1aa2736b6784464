/**
 * What the parts of a peer do, line by line on stderr, for the scopes that the variable `DEBUG` names: libp2p's logger,
 * so that `DEBUG=murmuration:network:*,libp2p:tcp` shows both in their order.
 */
import { logger } from '@libp2p/logger';
import { logLineLengthMax } from './defaults.ts';

/** A debug logger that calls `line` only if its namespace is enabled. */
export type Log = (line: () => string) => void;

/** What could move a terminal's cursor, end the line, or turn its direction: peers choose some of the words. */
const unprintable = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const escaped = (character: string): string => `\\u{${character.codePointAt(0)?.toString(16)}}`;

/** Creates a debug logger for the namespace `murmuration:<scope>`. */
export function createLog(scope: string): Log {
  const write = logger(`murmuration:${scope}`);
  return (line) => {
    if (write.enabled) write('%s', line().slice(0, logLineLengthMax).replace(unprintable, escaped));
  };
}

/** Abbreviates a peer id or CID to its last 8 characters. */
export const shortName = (name: string): string => `…${name.slice(-8)}`;
