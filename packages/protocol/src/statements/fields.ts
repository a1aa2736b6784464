/** Reads the fields of a decoded dag-cbor map: exactly the expected keys, each of its type and within its bounds. */
import { type Cid, DigestError, digestOfCid, type PeerId, publicKeyOf } from '@murmuration/base';
import { ProtocolError } from '../errors.ts';

/** A map that has exactly the expected keys. */
export interface Fields {
  readonly where: string;
  readonly values: Readonly<Record<string, unknown>>;
}

const bad = (fields: Fields, key: string, expected: string): never => {
  throw new ProtocolError(`${fields.where}.${key}: expected ${expected}`, {
    code: 'bad-message',
    where: fields.where,
    key,
  });
};

/** What `read` gives; where the bytes are bad its error becomes a `ProtocolError` of this code that names them. */
export function reading<Read>(what: string, code: ProtocolError['code'], read: () => Read): Read {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof ProtocolError) && !(cause instanceof DigestError)) throw cause;
    throw new ProtocolError(`${what}: ${cause.message}`, { code }, { cause });
  }
}

/** Like `reading` with `bad-message`, but a `ProtocolError` stays as it is. */
export function decoding<Read>(what: string, read: () => Read): Read {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof DigestError)) throw cause;
    throw new ProtocolError(`${what}: ${cause.message}`, { code: 'bad-message' }, { cause });
  }
}

/** Throws `ProtocolError` unless `value` is a map with exactly these keys. */
export function readFields(value: unknown, where: string, keys: readonly string[]): Fields {
  const isMap =
    typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
  const found = isMap ? Object.keys(value) : [];
  if (!isMap || found.length !== keys.length || keys.some((key) => !found.includes(key)))
    throw new ProtocolError(`${where}: expected a map of ${keys.join(', ')}, got ${found.join(', ')}`, {
      code: 'bad-message',
      where,
    });
  return { where, values: value as Readonly<Record<string, unknown>> };
}

type Readers<Read> = { readonly [Key in keyof Read]: (fields: Fields, key: string) => Read[Key] };

/** Reads a map with exactly the keys of `readers`, each by its own, in their order. */
export function readMap<Read>(value: unknown, where: string, readers: Readers<Read>): Read {
  const keys = Object.keys(readers) as (keyof Read & string)[];
  const fields = readFields(value, where, keys);
  return Object.fromEntries(keys.map((key) => [key, readers[key](fields, key)])) as Read;
}

export const digestField = (fields: Fields, key: string): Uint8Array => bytesField(fields, key, 32);
export const signatureField = (fields: Fields, key: string): Uint8Array => bytesField(fields, key, 64);
export const positiveField = (fields: Fields, key: string): number => integerField(fields, key, 1);

/** A safe integer in [min, max]. */
export function integerField(fields: Fields, key: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  const value = fields.values[key];
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max
    ? value
    : bad(fields, key, `an integer in [${min}, ${max}]`);
}

/** A finite number. */
export function realField(fields: Fields, key: string): number {
  const value = fields.values[key];
  return typeof value === 'number' && Number.isFinite(value) ? value : bad(fields, key, 'a finite number');
}

/** Bytes of a length in [min, max]. */
export function bytesField(fields: Fields, key: string, min: number, max: number = min): Uint8Array {
  const value = fields.values[key];
  return value instanceof Uint8Array && value.length >= min && value.length <= max
    ? value
    : bad(fields, key, `${min} to ${max} bytes`);
}

/** One of a few words. */
export function wordField<Word extends string>(fields: Fields, key: string, words: readonly Word[]): Word {
  const value = fields.values[key];
  return words.find((word) => word === value) ?? bad(fields, key, words.join(' or '));
}

/** A text of at most so many bytes of UTF-8. */
export function textField(fields: Fields, key: string, bytesMax: number): string {
  const value = fields.values[key];
  return typeof value === 'string' && new TextEncoder().encode(value).length <= bytesMax
    ? value
    : bad(fields, key, `a text of at most ${bytesMax} bytes`);
}

/** A list of 1 to `lengthMax` integers in [0, `max`]. */
export function integersField(
  fields: Fields,
  key: string,
  { lengthMax, max }: { readonly lengthMax: number; readonly max: number },
): readonly number[] {
  const value = fields.values[key];
  const isWanted = (one: unknown): boolean =>
    Number.isSafeInteger(one) && (one as number) >= 0 && (one as number) <= max;
  return Array.isArray(value) && value.length > 0 && value.length <= lengthMax && value.every(isWanted)
    ? value
    : bad(fields, key, `1 to ${lengthMax} integers in [0, ${max}]`);
}

/** The text of a CID. */
export function cidField(fields: Fields, key: string): Cid {
  const value = fields.values[key];
  if (typeof value !== 'string') return bad(fields, key, 'a CID');
  digestOfCid(value as Cid);
  return value as Cid;
}

/** The text of an Ed25519 peer id. */
export function peerField(fields: Fields, key: string): PeerId {
  const value = fields.values[key];
  if (typeof value !== 'string') return bad(fields, key, 'a peer id');
  publicKeyOf(value);
  return value as PeerId;
}

/** A list of at most `max` byte strings. */
export function bytesListField(fields: Fields, key: string, max: number): readonly Uint8Array[] {
  const value = fields.values[key];
  return Array.isArray(value) &&
    value.length <= max &&
    value.every((item: unknown) => item instanceof Uint8Array)
    ? (value as Uint8Array[])
    : bad(fields, key, `a list of at most ${max} byte strings`);
}

/** At most `max` signatures of different peers, named by `signer` and sorted by it. */
export function signaturesField<Signer extends string>(
  fields: Fields,
  signer: Signer,
  max: number,
): readonly ({ readonly [key in Signer]: PeerId } & { readonly signature: Uint8Array })[] {
  const { signatures } = fields.values;
  if (!Array.isArray(signatures) || signatures.length > max)
    return bad(fields, 'signatures', `a list of at most ${max}`);
  const entries = signatures.map((item: unknown) => {
    const entry = readFields(item, `${fields.where}.signatures`, [signer, 'signature']);
    const by = { [signer]: peerField(entry, signer) } as { readonly [key in Signer]: PeerId };
    return { ...by, signature: bytesField(entry, 'signature', 64) };
  });
  return areRising(entries.map((entry) => entry[signer]))
    ? entries
    : bad(fields, 'signatures', `each ${signer} once, sorted`);
}

/** Whether these are different peers, sorted. */
export const areRising = (peers: readonly PeerId[]): boolean =>
  peers.every((peer, index) => index === 0 || peer > (peers[index - 1] as PeerId));
