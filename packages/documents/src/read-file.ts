import { createHash } from 'node:crypto';
import { isChatLog, isChatMarkup } from './chats/other-chats.ts';
import { slackIn } from './chats/slack.ts';
import { Withheld } from './content/findings.ts';
import { otherChat } from './conversations/senders.ts';
import { beginningCharacters, packedRatioMax, probeBytes, unpackedBytesMaxOf } from './defaults.ts';
import { discardedKindOf } from './discarded-files.ts';
import { whyUnread } from './encodings/unread.ts';
import { LeftOut, TakerFailed, WithoutUnit } from './errors.ts';
import { slack, textsOfChats } from './formats/chat-exports.ts';
import type { Format, FormatOptions } from './formats/format.ts';
import { formats } from './formats/formats.ts';
import { requiredFieldOf } from './formats/reading.ts';
import type { Texts } from './formats/texts.ts';
import { withoutSecrets } from './secrets/filter.ts';
import { readSlackFolder, type SlackFolder } from './source/slack-folder.ts';
import type { SourceFile } from './source/source-file.ts';
import type { FileMark, ReadFile, TextPiece, TextTaker } from './text-taker.ts';
import { PieceCutter } from './texts-to-pieces.ts';

async function formatOf(file: SourceFile, options: FormatOptions): Promise<Format> {
  for (const format of formats) if (await format.matches(file, options)) return format;
  throw await whyUnread(file.head);
}

async function* textsIn(file: SourceFile, format: Format, options: FormatOptions): AsyncGenerator<Texts> {
  if (isChatMarkup(file.text?.beginning ?? '')) throw new LeftOut(otherChat);
  let probed = 0;
  for await (const texts of format.read(file, options)) {
    const { bytes, ends } = texts;
    if (!ends && probed < probeBytes && isChatLog(bytes.toString('utf8', 0, probeBytes), file.name))
      throw new LeftOut(otherChat);
    probed += bytes.length;
    yield texts;
  }
}

/** A document's text is replaced by the one that privacy accounts know. Records have theirs beside them. */
async function* asReleased(all: AsyncIterable<Texts>): AsyncGenerator<Texts> {
  for await (const texts of all) {
    const { bytes, identity, turns, isContinued = false } = texts;
    yield turns ? texts : { bytes: identity === undefined ? bytes : Buffer.from(identity), isContinued };
  }
}

/** Plain text has no line feed at the end of its preview. */
const firstEndOf = ({ bytes, ends, blocks, isContinued }: Texts): number =>
  ends?.[0] ?? bytes.length - (isContinued && !blocks && bytes.at(-1) === 10 ? 1 : 0);

const beginningOf = (texts: Texts): string =>
  Array.from(texts.bytes.toString('utf8', 0, Math.min(firstEndOf(texts), 4 * beginningCharacters)))
    .slice(0, beginningCharacters)
    .join('');

async function handOn(pieces: Iterable<TextPiece>, taker: TextTaker): Promise<void> {
  try {
    for (const piece of pieces) {
      const taken = taker.take(piece);
      if (taken) await taken;
    }
  } catch (cause) {
    throw new TakerFailed('', { cause });
  }
}

/** Hands all texts of a file to the taker. Throws `LeftOut`, the signal's reason, and anything for a damaged file. */
export async function readFile(
  file: SourceFile,
  mark: FileMark,
  taker: TextTaker,
  options: FormatOptions,
): Promise<ReadFile> {
  if (file.head.length === 0) throw new LeftOut('empty', { code: 'no-text' });
  const format = await formatOf(file, options);
  const texts = options.isAsReleased
    ? asReleased(textsIn(file, format, options))
    : withoutSecrets(textsIn(file, format, options), options, file, await discardedKindOf(file, mark.path));
  const read = await takeTexts(texts, { ...mark, format: format.name }, taker, options);
  const guess = file.text?.guess;
  return guess === undefined ? read : { ...read, guess };
}

/** The same for the folder of a Slack export. */
export async function readFolder(
  folder: SlackFolder,
  mark: FileMark,
  taker: TextTaker,
  options: FormatOptions,
): Promise<ReadFile> {
  const chats = slackIn(await readSlackFolder(folder, options.signal));
  const texts = withoutSecrets(textsOfChats(chats, options), options);
  return await takeTexts(texts, { ...mark, format: slack.name }, taker, options);
}

async function takeTexts(
  all: AsyncIterable<Texts> | Iterable<Texts>,
  mark: FileMark & Pick<ReadFile, 'format'>,
  taker: TextTaker,
  options: FormatOptions,
): Promise<ReadFile> {
  const cutter = new PieceCutter();
  const digest = createHash('sha256');
  const bytesMax = unpackedBytesMaxOf(mark.size);
  const unitField = requiredFieldOf(options.units);
  let documents = 0;
  let bytes = 0;
  let beginning = '';
  let goesOn = false;
  let speakers: Texts['speakers'];
  for await (const texts of all) {
    speakers ??= texts.speakers;
    if (unitField !== undefined && !texts.units)
      throw new WithoutUnit(
        `${mark.format} files have no field "${unitField}". ` +
          'Pass only tables and records, or use the document as the privacy unit.',
      );
    if (bytes > 0 && !goesOn) {
      digest.update('\n');
      bytes++;
    }
    digest.update(texts.bytes);
    if (beginning === '') beginning = beginningOf(texts);
    bytes += texts.bytes.length;
    documents += (texts.ends?.length ?? 1) - (goesOn ? 1 : 0);
    goesOn = texts.isContinued === true;
    if (bytes > bytesMax) throw new LeftOut(`expands to more than ${packedRatioMax} times its size`);
    await handOn(cutter.cut(texts), taker);
    options.signal?.throwIfAborted();
  }
  await handOn(cutter.end(), taker);
  if (bytes === 0 && options.findings.counts.leftOut > 0)
    throw new Withheld('only credentials, contact details, hidden or discarded text', options.findings);
  if (bytes === 0) throw new LeftOut('contains no text', { code: 'no-text' });
  const skipped = options.rows.end();
  const { dropped, unread, languages, fitsLanguages } = options.rows;
  const { listed, counts, warnings } = options.findings;
  return {
    ...mark,
    documents,
    bytes,
    ...(speakers && { speakers }),
    ...(languages.size > 0 && { translated: [...languages] }),
    ...(fitsLanguages && { fitsLanguages }),
    ...(skipped && { skipped }),
    ...(dropped.length > 0 && { dropped }),
    ...(unread.size > 0 && { unread: [...unread] }),
    ...(listed.length > 0 && { findings: listed, findingCounts: counts }),
    ...(warnings.size > 0 && { warnings: [...warnings] }),
    beginning,
    digest: digest.digest('hex'),
  };
}
