/** The one message that a site signs: its mask key, and its masked answer to the open query. */
import { Buffer } from 'node:buffer';
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import * as z from 'zod';
import { checkValues, queryBytesMax, sitesMax, sitesMin, statementBytesMax, sumsMax } from '../defaults.ts';
import { badMessage, SecureError } from '../errors.ts';

export interface Consortium {
  /** The digest of the run's id. */
  readonly run: Uint8Array;
  readonly sites: readonly PeerId[];
  verify(signer: PeerId, bytes: Uint8Array, signature: Uint8Array): boolean;
}

export function problemOfSites(sites: readonly string[]): string | undefined {
  if (new Set(sites).size < sites.length) return 'a site is listed twice';
  if (sites.length > sitesMax)
    return `${sites.length} sites are more than ${sitesMax}, and all must be online at once`;
  return sites.length < sitesMin
    ? `it needs ${sitesMin} sites or more, since one of two can subtract its own figures from the sum`
    : undefined;
}

export interface Site {
  readonly peer: PeerId;
  sign(bytes: Uint8Array): Uint8Array;
}

/** Throws `SecureError` `bad-sites`. */
export function checkSites({ sites }: Consortium, self: Site | undefined): void {
  const problem = self && !sites.includes(self.peer) ? `${self.peer} is not listed` : problemOfSites(sites);
  if (problem)
    throw new SecureError(`Cannot use secure aggregation: ${problem}. Correct the list of sites.`, {
      code: 'bad-sites',
    });
}

export const bytesOf = (fits: (length: number) => boolean): z.ZodType<Uint8Array> =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && fits(value.length));

const digest = bytesOf((length) => length === 32);

const statementSchema = z.strictObject({
  run: digest,
  site: z.string().transform((text) => text as PeerId),
  /** Of a site's statements the highest counts. */
  serial: z.int().min(1),
  key: digest,
  answer: z
    .strictObject({
      step: z.int().min(0),
      query: bytesOf((length) => length <= queryBytesMax),
      context: digest,
      masked: bytesOf((length) => length % 8 === 0 && length > 8 * checkValues),
    })
    .nullable(),
  signature: bytesOf((length) => length === 64),
});

type Terms = Omit<z.infer<typeof statementSchema>, 'signature'>;
export type Answer = NonNullable<Terms['answer']>;
export type Statement = Terms & { readonly bytes: Uint8Array };

export const areEqual = (one: Uint8Array, other: Uint8Array): boolean => Buffer.compare(one, other) === 0;

type Version = Pick<Terms, 'serial' | 'key'>;

/** Orders a site's statements. Two of its processes may reach the same serial, but not with the same key. */
export const supersedes = (one: Version, other: Version): boolean =>
  (one.serial - other.serial || Buffer.compare(one.key, other.key)) > 0;

const signedBytes = (terms: Terms): Uint8Array =>
  Buffer.concat([Buffer.from('murmuration/1/masked\0'), encodeCbor(terms)]);

export const signStatement = (terms: Terms, self: Site): Statement => ({
  ...terms,
  bytes: encodeCbor({ ...terms, signature: self.sign(signedBytes(terms)) }),
});

/** More CBOR items than a statement or a transcript has. */
const itemsMax = 64;

export function decoded<Value>(schema: z.ZodType<Value>, bytes: Uint8Array): Value {
  try {
    return schema.parse(decodeCbor(bytes, itemsMax));
  } catch {
    throw badMessage('it is malformed');
  }
}

/** Throws `SecureError` `bad-message`. */
export function readStatement(
  { run, sites, verify }: Consortium,
  bytes: Uint8Array,
  max: { readonly bytes: number; readonly steps: number } = { bytes: statementBytesMax, steps: sumsMax },
): Statement {
  if (bytes.length > max.bytes) throw badMessage('it is too long');
  const { signature, ...terms } = decoded(statementSchema, bytes);
  if ((terms.answer?.step ?? 0) >= max.steps) throw badMessage('it is malformed');
  if (!areEqual(terms.run, run)) throw badMessage('it is of another run');
  if (!sites.includes(terms.site)) throw badMessage('its sender is not a listed site');
  if (!verify(terms.site, signedBytes(terms), signature)) throw badMessage(`${terms.site} did not sign it`);
  return { ...terms, bytes };
}
