/** Texts as earlier releases read them, for hashes that must stay: those of evaluation sets, and of protected data. */
import { discord, slack, telegram, whatsApp } from './formats/chat-exports.ts';
import type { Format, FormatOptions } from './formats/format.ts';
import { json } from './formats/json.ts';
import { jsonLines } from './formats/json-lines.ts';
import { parquet } from './formats/parquet.ts';
import { table } from './formats/table.ts';
import type { Texts } from './formats/texts.ts';

/** Privacy units change what these read. For the others they only add the `identity`. */
const ofRecords: readonly Format[] = [discord, slack, telegram, whatsApp, json, jsonLines, parquet, table];

export async function* asReleased(
  read: (options: FormatOptions) => AsyncIterable<Texts>,
  format: Format,
  options: FormatOptions,
): AsyncGenerator<Texts> {
  if (ofRecords.includes(format)) return yield* read(options);
  for await (const { bytes, identity, isContinued = false } of read({ ...options, units: {} }))
    yield { bytes: identity === undefined ? bytes : Buffer.from(identity), isContinued };
}
