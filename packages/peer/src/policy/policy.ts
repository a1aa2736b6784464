/**
 * What the owner's institution allows a peer, in the folder's file `policy.toml`. Whoever may write that file approves:
 * murmur only reads it. A file with a mistake allows nothing.
 */
import { dirname, join } from 'node:path';
import { type Cid, cidOf } from '@murmuration/base';
import { type ChangingText, changingText } from '@murmuration/system';
import { parse, TomlError } from 'smol-toml';
import { policyFileBytesMax, quotedLineMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { misnamedPolicy } from './misnamed-policy.ts';
import { type PolicyKey, type PolicyValues, policyKeys, policySchema } from './policy-keys.ts';

/** A parsed `policy.toml`, with the source line of each key. */
export interface Policy {
  readonly path: string;
  /** Of the file's text. */
  readonly hash: Cid;
  readonly bytes: number;
  readonly values: PolicyValues;
  /** The line that sets a key, from 1 on, and its text. */
  lineOf(key: PolicyKey): { readonly line: number; readonly text: string };
}

/** The policy file of a data directory, whether or not it exists. */
export const policyPath = (directory: string): string => join(directory, 'policy.toml');

const badPolicy = (place: string, problem: string, cause?: unknown): PeerError =>
  new PeerError(
    `${place}: ${problem}. The policy allows nothing until this is fixed. \`murmur policy --example\` shows all keys.`,
    { code: 'bad-policy', place },
    { cause },
  );

/** Where a key is set: a policy has no sections, so the first line that begins with it does. */
function findLine(text: string, key: string): { readonly line: number; readonly text: string } {
  const lines = text.split(/\r\n|\r|\n/);
  const index = lines.findIndex((line) => {
    const [name = ''] = line.split(/[=.]/);
    return name.replaceAll(/[\s"'[\]]/g, '') === key;
  });
  const line = (lines[index] ?? '').trim();
  const found = line.endsWith('[') ? `${line}…]` : line;
  return {
    line: Math.max(0, index) + 1,
    text: found.length > quotedLineMax ? `${found.slice(0, quotedLineMax)}…` : found,
  };
}

/** The keys that somebody may have meant. */
function meantBy(key: string): string {
  const beginning = key.toLowerCase().slice(0, 3);
  const meant = policyKeys.filter((known) => known.startsWith(beginning)).join(' or ');
  return meant ? `did you mean ${meant}?` : `valid keys: ${policyKeys.join(', ')}`;
}

/** Reads a policy. Throws `PeerError` `bad-policy` that names the line with the mistake, and what was expected. */
export function parsePolicy(text: string, path: string): Policy {
  let said: Readonly<Record<string, unknown>>;
  try {
    said = parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const [problem = ''] = error.message.replace('Invalid TOML document: ', '').split('\n');
    throw badPolicy(`${path}:${error.line}`, `invalid TOML: ${problem}`, error);
  }
  for (const [key, value] of Object.entries(said)) {
    const place = `${path}:${findLine(text, key).line}`;
    if (!Object.hasOwn(policySchema.shape, key))
      throw badPolicy(place, `unknown key ${JSON.stringify(key)} (${meantBy(key)})`);
    const read = policySchema.shape[key as PolicyKey].safeParse(value);
    if (!read.success)
      throw badPolicy(place, `${key}: ${read.error.issues[0]?.message}, got ${JSON.stringify(value)}`);
  }
  const bytes = new TextEncoder().encode(text);
  return {
    path,
    hash: cidOf(bytes),
    bytes: bytes.length,
    values: policySchema.partial().parse(said),
    lineOf: (key) => findLine(text, key),
  };
}

/** The policy of a folder, each time that it may have changed. */
export class PolicyFile {
  readonly #path: string;
  readonly #text: ChangingText;
  #policy: Policy | undefined;
  /** What is wrong with the file, as long as it stays as it is. */
  #problem: unknown;

  constructor(directory: string) {
    this.#path = policyPath(directory);
    this.#text = changingText(this.#path, policyFileBytesMax);
  }

  /** `undefined` where there is none. Throws `PeerError` `bad-policy`, also for a file that this user may not read. */
  read(): Policy | undefined {
    const policy = this.#read();
    const misnamed = misnamedPolicy(dirname(this.#path), policy !== undefined);
    if (misnamed !== undefined) {
      const place = join(dirname(this.#path), misnamed);
      throw new PeerError(
        `${place} looks like a policy, but only policy.toml is read. ` +
          'Rename it to that, or move it out of the data directory.',
        { code: 'bad-policy', place },
      );
    }
    return policy;
  }

  #read(): Policy | undefined {
    let text: string | undefined;
    try {
      text = this.#text.read();
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code !== 'ENOENT') throw badPolicy(this.#path, message, cause);
      this.#policy = undefined;
      this.#problem = undefined;
      return undefined;
    }
    if (text === undefined && this.#problem !== undefined) throw this.#problem;
    if (text === undefined) return this.#policy;
    try {
      this.#policy = parsePolicy(text, this.#path);
      this.#problem = undefined;
      return this.#policy;
    } catch (error) {
      this.#problem = error;
      throw error;
    }
  }
}

/** Reads a data directory's policy; `undefined` if it has none. Throws `PeerError` `bad-policy`. */
export const readPolicy = (directory: string): Policy | undefined => new PolicyFile(directory).read();
