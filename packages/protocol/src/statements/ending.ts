/**
 * Where a run ends, as its founders say it. Each founder says it in a statement of its own; once enough of them say the
 * same (number and rounds), a block carries their words together. So a statement works once: the next end has a higher
 * number.
 */
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { foundersMax, heightMax } from '../defaults.ts';
import type { Rules } from '../rules.ts';
import {
  bytesField,
  type Fields,
  integerField,
  peerField,
  readFields,
  reading,
  signaturesField,
} from './fields.ts';
import { signedBytes } from './signing.ts';

/** What founders must say alike. */
export interface EndingTerms {
  /** Digest of the run's id. */
  readonly run: Uint8Array;
  /** Above that of the end that it replaces. */
  readonly number: number;
  /** Height of the run's last block. */
  readonly rounds: number;
}

/** One founder's word. */
export interface Ending extends EndingTerms {
  readonly founder: PeerId;
  readonly signature: Uint8Array;
}

/** What several of them say. */
export interface AgreedEnding extends EndingTerms {
  /** Sorted by founder. */
  readonly signatures: readonly { readonly founder: PeerId; readonly signature: Uint8Array }[];
}

const termKeys = ['run', 'number', 'rounds'];

const readTerms = (fields: Fields): EndingTerms => ({
  run: bytesField(fields, 'run', 32),
  number: integerField(fields, 'number', 1),
  rounds: integerField(fields, 'rounds', 1, heightMax),
});

const signedBy = ({ run, number, rounds }: EndingTerms, founder: PeerId): Uint8Array =>
  signedBytes('ending', { run, founder, number, rounds });

/** Signs a founder's word, as a statement. */
export function encodeEnding(
  { run, number, rounds }: EndingTerms,
  founder: PeerId,
  sign: (bytes: Uint8Array) => Uint8Array,
): Uint8Array {
  const body = { run, founder, number, rounds };
  return encodeCbor({ kind: 'ending', body, signature: sign(signedBytes('ending', body)) });
}

/** Reads such a statement's structure. Throws `ProtocolError` `bad-message`. */
export const parseEnding = (bytes: Uint8Array): Ending =>
  reading('ending', 'bad-message', () => {
    const statement = readFields(decodeCbor(bytes), 'ending', ['kind', 'body', 'signature']);
    const body = readFields(statement.values.body, 'ending', ['founder', ...termKeys]);
    return {
      ...readTerms(body),
      founder: peerField(body, 'founder'),
      signature: bytesField(statement, 'signature', 64),
    };
  });

/** The words of several founders who say the same, as a block carries them. */
export function encodeAgreedEnding(endings: readonly [Ending, ...Ending[]]): Uint8Array {
  const [{ run, number, rounds }] = endings;
  const signatures = endings
    .map(({ founder, signature }) => ({ founder, signature }))
    .sort((a, b) => (a.founder < b.founder ? -1 : 1));
  return encodeCbor({ run, number, rounds, signatures });
}

/** Reads their structure; `checkAgreedEnding` judges them. Throws `ProtocolError` `bad-message`. */
export const parseAgreedEnding = (bytes: Uint8Array): AgreedEnding =>
  reading('ending', 'bad-message', () => {
    const fields = readFields(decodeCbor(bytes), 'ending', [...termKeys, 'signatures']);
    return { ...readTerms(fields), signatures: signaturesField(fields, 'founder', foundersMax) };
  });

/** Whether a founder said so. */
export const isSignedEnding = (
  terms: EndingTerms,
  { founder, signature }: AgreedEnding['signatures'][number],
  { verify }: Pick<Rules, 'verify'>,
): boolean => verify(founder, signedBy(terms, founder), signature);

/** Why the run does not end there, whatever the ledger says, or `undefined` when enough founders say so. */
export function checkAgreedEnding(ending: AgreedEnding, rules: Rules): string | undefined {
  const { run, runDigest } = rules;
  if (!equals(ending.run, runDigest)) return 'end of another run';
  if (ending.signatures.some(({ founder }) => !run.founders.includes(founder)))
    return 'end of the run signed by a non-founder';
  if (ending.signatures.length < run.invitationSignatures)
    return `end of the run with ${ending.signatures.length} of ${run.invitationSignatures} signatures`;
  return ending.signatures.every((signed) => isSignedEnding(ending, signed, rules))
    ? undefined
    : 'end of the run with an invalid signature';
}
