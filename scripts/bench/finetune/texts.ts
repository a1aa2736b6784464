/**
 * Three kinds of private text, one for each peer, out of npm packages:
 *
 * - conversations: a travel desk's, model-made on facts of countries-list (MIT), as JSON lines
 * - turkish: the translated documentation of @intlayer/docs (Apache-2.0)
 * - medicine: what the codes in medical records mean, of @medplum/definitions (Apache-2.0; the texts are HL7's, from its
 *   FHIR specification, which is in the public domain by CC0)
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import type { Tokenizer } from '@murmuration/tokenizer';
import { openTokenizer } from '@murmuration/tokenizer';
import { readTokenizer } from '@murmuration/training';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { type PublishedPackage, publishedFiles } from '../../../packages/cli/src/demo/published-files.ts';
import { type Country, converse, type Message, type Names } from './conversations.ts';

export const kinds = ['conversations', 'turkish', 'medicine'] as const;
type Kind = (typeof kinds)[number];

/** Where a kind of text lies: what its peer trains on, and what no peer ever sees. */
export interface KindOfText {
  readonly kind: string;
  readonly training: string;
  readonly heldOut: string;
}

/** A text that is either trained on or measured, never both: a conversation, or some lines. */
type Piece = readonly Message[] | string;

const countries: PublishedPackage = {
  name: 'countries-list',
  version: '3.4.1',
  integrity:
    'sha512-sKLGAZD5EAdzQwQ19vOp/9u33MTjmZ0CkdXPYtp/An6cyIlJ/E8TwGf2FcPe1AnzHO+h7nbTfoHyXIi58Hpa+Q==',
};
const records: PublishedPackage = {
  name: '@medplum/definitions',
  version: '4.5.2',
  integrity:
    'sha512-VYVyGf315GKIBf5wb7Ag00RSyOWWHPWwQYP+OciySsavmL/dCIAtYthwbo9Aa8ryunPTo2p7zaMJVimOUVyYSA==',
};
/** Lines that stay together, so that a window of tokens has some context. */
const linesOfPiece = 8;
/** Shorter explanations of a code are mostly its name again. */
const definitionLengthMin = 60;

const jsonOf = (files: ReadonlyMap<string, Buffer>, path: string): unknown =>
  JSON.parse((files.get(`package/${path}`) ?? '').toString());

const namesOf = (values: Readonly<Record<string, { readonly name: string }>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([code, { name }]) => [code, name]));

async function readConversations(): Promise<Piece[]> {
  const files = await publishedFiles(countries);
  const known = jsonOf(files, 'countries.min.json') as Readonly<Record<string, Country>>;
  const names: Names = {
    currencies: namesOf(jsonOf(files, 'currencies.min.json') as Parameters<typeof namesOf>[0]),
    languages: namesOf(jsonOf(files, 'languages.min.json') as Parameters<typeof namesOf>[0]),
    continents: jsonOf(files, 'continents.min.json') as Names['continents'],
  };
  return Object.entries(known)
    .filter(([, { capital, currency, languages }]) => capital && currency[0] && languages[0])
    .map(([code, country]) => converse(country, names, createRandom(`travel desk ${code}`)));
}

function inPieces(lines: readonly string[]): string[] {
  const pieces: string[] = [];
  for (let at = 0; at < lines.length; at += linesOfPiece)
    pieces.push(`${lines.slice(at, at + linesOfPiece).join('\n')}\n`);
  return pieces;
}

async function readTurkish(directory: string): Promise<Piece[]> {
  const [text] = await prepareCorpus(directory, ['tr']);
  return inPieces(
    readFileSync(join(text?.folder ?? '', 'docs.txt'), 'utf8')
      .trimEnd()
      .split('\n'),
  );
}

interface Concept {
  readonly display?: string;
  readonly definition?: string;
  readonly concept?: readonly Concept[];
}

const explained = ({ display, definition = '', concept = [] }: Concept): string[] => [
  ...(definition.length < definitionLengthMin
    ? []
    : [`${display}: ${definition.replace(/\s+/g, ' ').trim()}`]),
  ...concept.flatMap(explained),
];

/** What codes in medical records mean, each in a sentence or some. */
export async function readDefinitions(): Promise<string[]> {
  const { entry } = jsonOf(await publishedFiles(records), 'dist/fhir/r4/v3-codesystems.json') as {
    readonly entry: readonly { readonly resource: Concept }[];
  };
  return [...new Set(entry.flatMap(({ resource }) => explained({ concept: resource.concept ?? [] })))];
}

const readers: Readonly<Record<Kind, (directory: string) => Promise<Piece[]>>> = {
  conversations: readConversations,
  turkish: readTurkish,
  medicine: async () => inPieces(await readDefinitions()),
};

function tokensOf(piece: Piece, tokenizer: Tokenizer): number {
  if (typeof piece === 'string') return tokenizer.encode(piece).length;
  return (tokenizer.arrange?.(piece) ?? []).reduce((sum, { tokens }) => sum + tokens.length, 0);
}

/** Takes pieces of so many tokens off the end of `pieces`. */
function take(pieces: Piece[], tokens: number, tokenizer: Tokenizer): Piece[] {
  const taken: Piece[] = [];
  for (let sum = 0; sum < tokens; ) {
    const piece = pieces.pop();
    if (piece === undefined) throw new Error(`expected text of ${tokens} tokens, got ${sum}`);
    taken.push(piece);
    sum += tokensOf(piece, tokenizer);
  }
  return taken;
}

function write(folder: string, pieces: readonly Piece[]): string {
  mkdirSync(folder, { recursive: true });
  if (typeof pieces[0] === 'string') writeFileSync(join(folder, 'text.txt'), pieces.join(''));
  else {
    const lines = pieces.map((messages) => `${JSON.stringify({ messages })}\n`);
    writeFileSync(join(folder, 'chats.jsonl'), lines.join(''));
  }
  return folder;
}

/** Writes so many tokens to train on and to measure with, each piece in one of them, drawn by a seed. */
export function writeKind(
  folder: string,
  kind: string,
  pieces: readonly Piece[],
  tokens: { readonly training: number; readonly heldOut: number },
  tokenizer: Tokenizer,
): KindOfText {
  const random = createRandom(`order of ${kind}`);
  const drawn = pieces
    .map((piece) => ({ piece, at: random.unit() }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ piece }) => piece);
  const heldOut = write(join(folder, 'held-out'), take(drawn, tokens.heldOut, tokenizer));
  const training = write(join(folder, 'training'), take(drawn, tokens.training, tokenizer));
  return { kind, training, heldOut };
}

/**
 * Writes all kinds below `directory`: of each as many tokens of `model`, so that none outweighs the others where they
 * are in one place.
 */
export async function prepareTexts(
  directory: string,
  model: string,
  tokens: { readonly training: number; readonly heldOut: number },
): Promise<KindOfText[]> {
  const source = readTokenizer(model);
  if (!source) throw new Error(`${model}: expected a model with a tokenizer`);
  const tokenizer = openTokenizer(source);
  const texts: KindOfText[] = [];
  for (const kind of kinds) {
    const pieces = await readers[kind](join(directory, 'sources'));
    texts.push(writeKind(join(directory, kind), kind, pieces, tokens, tokenizer));
  }
  return texts;
}
