import { isMessages } from '../conversations/messages.ts';
import { rowCharactersMax } from '../defaults.ts';
import { inOneLine } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import type { TextContent } from '../source/source-file.ts';
import { type Format, textFormat } from './format.ts';
import { asRecord, type FileRecord, textsOfRecords } from './records.ts';
import type { RowCheck } from './row-check.ts';
import { wholeLines } from './whole-lines.ts';

const lineFeed = 10;

/** The object in a line, or a text as one. Throws where it is no JSON. */
function recordIn(line: string): FileRecord {
  const value: unknown = parseJson(line.endsWith(',') ? line.slice(0, -1) : line);
  return Array.isArray(value) && !isMessages(value)
    ? Object.fromEntries(value.entries())
    : asRecord(value, 'text');
}

function isRecord(line: string): boolean {
  try {
    return recordIn(line) !== undefined;
  } catch {
    return false;
  }
}

async function* recordsIn({ chunks }: TextContent, rows: RowCheck): AsyncGenerator<Iterable<FileRecord>> {
  let number = 0;
  function recordOf(line: string): FileRecord | undefined {
    try {
      const record = recordIn(line);
      rows.good();
      return record;
    } catch (error) {
      rows.bad(`line ${number} is invalid JSON: ${inOneLine((error as Error).message)}`);
      return undefined;
    }
  }
  function* recordsOf(lines: Buffer): Generator<FileRecord> {
    for (let start = 0, end = 0; start < lines.length; start = end + 1) {
      const found = lines.indexOf(lineFeed, start);
      end = found < 0 ? lines.length : found;
      number++;
      const trimmed = lines.toString('utf8', start, end).trim();
      if (trimmed === '') continue;
      const record = recordOf(trimmed);
      if (record) yield record;
    }
  }
  for await (const lines of wholeLines(chunks())) yield recordsOf(lines);
}

/** The first line, if another one follows, and how that one begins. */
async function firstLines({ chunks }: TextContent): Promise<readonly [string, string] | undefined> {
  const read: Buffer[] = [];
  let size = 0;
  for await (const chunk of chunks()) {
    read.push(chunk);
    size += chunk.length;
    if (chunk.subarray(0, -1).includes('\n') || size > rowCharactersMax) break;
  }
  const beginning = Buffer.concat(read);
  const end = beginning.indexOf('\n');
  return end < 0
    ? undefined
    : [beginning.toString('utf8', 0, end), beginning.toString('utf8', end + 1, end + 1_000)];
}

export const jsonLines: Format = textFormat({
  name: 'JSON lines',
  async matches({ text, extension }) {
    // Some call a list of JSON so.
    if (/^\.(jsonl|ndjson|jsonlines)$/.test(extension))
      return !/^\s*\[\s*\{/.test(text.beginning) || /^\s*\[.*\]\n\s*\[/.test(text.beginning);
    if (!/^\s*\{\s*"/.test(text.beginning)) return false;
    const [first, second] = (await firstLines(text)) ?? [];
    return second?.trimStart().startsWith('{') === true && isRecord(first ?? '');
  },
  read({ text }, options) {
    return textsOfRecords(recordsIn(text, options.rows), options);
  },
});
