/** A file of peer ids, one a line, `#` begins a comment: only those connect. It is read again when it changes. */
import { DigestError, type PeerId, publicKeyOf } from '@murmuration/base';
import { type ChangingText, changingText } from '@murmuration/system';
import { allowFileBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';

/** The peer ids in a text. Throws `PeerError` `bad-settings` that names the first line that is none. */
export const parseAllowList = (text: string, path: string): ReadonlySet<PeerId> =>
  new Set(peersIn(text, path));

/** Reads another list in this format, once and with its repetitions. Throws as `parseAllowList`. */
export const readPeerList = (path: string, name: string): PeerId[] =>
  peersIn(readList(changingText(path, allowFileBytesMax), path, name) ?? '', path);

function readList(text: ChangingText, path: string, name: string): string | undefined {
  try {
    return text.read();
  } catch (cause) {
    throw new PeerError(
      `Cannot read ${name}: ${(cause as Error).message}`,
      { code: 'bad-settings', path },
      { cause },
    );
  }
}

function peersIn(text: string, path: string): PeerId[] {
  const lines = text.split(/\r\n|\r|\n/).map((line) => line.replace(/#.*/, '').trim());
  return lines.flatMap((line, index) => {
    if (line !== '') checkLine(line, `${path}, line ${index + 1}`);
    return line === '' ? [] : [line as PeerId];
  });
}

function checkLine(line: string, place: string): void {
  try {
    publicKeyOf(line);
  } catch (error) {
    if (!(error instanceof DigestError)) throw error;
    throw new PeerError(
      `${place}: ${JSON.stringify(line.slice(0, 80))} is not a peer id. Use an id as \`murmur id\` prints it (12D3KooW…).`,
      { code: 'bad-settings', place },
      { cause: error },
    );
  }
}

/** The allowed peers as the file last said it without a mistake. */
export class AllowList {
  readonly path: string;
  readonly #text: ChangingText;
  #peers: ReadonlySet<PeerId> = new Set();

  /** Reads the file. Throws `PeerError` `bad-settings`. */
  constructor(path: string) {
    this.path = path;
    this.#text = changingText(path, allowFileBytesMax);
    this.refresh();
  }

  get size(): number {
    return this.#peers.size;
  }

  has(peer: PeerId): boolean {
    return this.#peers.has(peer);
  }

  /** Whether the file has changed; then it counts. Throws `PeerError` `bad-settings`, and the list stays as it was. */
  refresh(): boolean {
    const text = readList(this.#text, this.path, 'the allowlist');
    if (text === undefined) return false;
    this.#peers = parseAllowList(text, this.path);
    return true;
  }
}
