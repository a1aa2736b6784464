/** How much there is to train on, before a run exists: quick for data of any size, since it is estimated from a sample. */
import { type DataSettings, dataSettingsOf, KiB, MiB } from '@murmuration/base';
import type { TextPiece, TextTaker } from '@murmuration/documents';
import { type Tokenizer, withThinking } from '@murmuration/tokenizer';
import { SampledTexts } from './sampled-texts.ts';
import { sourceAt, tokenizerOf } from './tokenizer-at.ts';

/** Of the files, only so much is read: about a second. The rest is taken to be alike. */
const readBytesMax: number = 32 * MiB;

/** Of each kind of text, so much is tokenized: a thousand short conversations, in about a second. */
const sampledBytesMax: number = 256 * KiB;

/** The options of `measureTexts`. */
export interface MeasureTextsOptions extends DataSettings {
  /** Files and folders, or patterns such as `texts/*.md`. */
  readonly paths: readonly string[];
  /** A tokenizer, or the path of a `tokenizer.json` or of its folder. Bytes are the tokens unless given. */
  readonly tokenizer?: Tokenizer | string | undefined;
  /** For the chat template at that path; chosen by the data unless given. */
  readonly thinking?: boolean | undefined;
}

interface PeerReading {
  /** Of its differential privacy. */
  readonly unit?: string | undefined;
  /** For a model without a loss mask, which gets only the owner's messages of a chat. */
  readonly learnsAll?: boolean;
}

/**
 * Token and conversation counts before the validation split. Without a chat template, conversations count as plain
 * text.
 */
export interface TextMeasure {
  readonly conversations: number;
  /** Conversation lengths in tokens, ascending; a uniform sample if there are many. */
  readonly lengths: readonly number[];
  /** Of all conversations, and of their answers alone. */
  readonly conversationTokens: number;
  readonly learnedTokens: number;
  /** Of plain text. */
  readonly textTokens: number;
  /** Whether everything was counted. Otherwise a conversation may be longer than all of `lengths`. */
  readonly isExact: boolean;
  /** Whether the conversations have reasoning to learn. Present if the template has a switch that was not given. */
  readonly thinking?: boolean;
  /** Fields that are not learned, in words; absent where all are, or where only a sample was read. */
  readonly warnings?: readonly string[];
}

interface UnitMeasure extends TextMeasure {
  /** Privacy units; absent where only a sample was read, or no record has the unit's field. */
  readonly units?: number;
}

const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);

/** Samples the texts; returns the share of the files that was read. */
async function sampleInto(
  sampleOf: (piece: TextPiece) => SampledTexts,
  samples: readonly SampledTexts[],
  { paths, ...options }: MeasureTextsOptions,
  { unit, learnsAll }: PeerReading,
): Promise<Pick<UnitMeasure, 'warnings' | 'units'> & { readonly share: number }> {
  const { noText, readTexts } = await import('@murmuration/documents');
  const { UnitCounter, unitFieldOf } = await import('@murmuration/datasets');
  const enough = new AbortController();
  let share = 1;
  const counter = unit === undefined ? undefined : new UnitCounter(unit);
  const taker: TextTaker = {
    recall: () => undefined,
    take(piece) {
      counter?.take(piece);
      return sampleOf(piece).take(piece);
    },
    keep(file) {
      counter?.keep();
      return sum(samples.map((sample) => sample.keep(file)));
    },
    drop() {
      counter?.drop();
      if (!enough.signal.aborted) for (const sample of samples) sample.drop();
    },
  };
  try {
    const report = await readTexts(paths, taker, {
      ...dataSettingsOf(options),
      learnsAll,
      // A file that lacks the field is left for the peer to refuse.
      units: unit === undefined ? undefined : { field: unit, isOptional: true },
      signal: enough.signal,
      onProgress({ doneBytes, totalBytes }) {
        if (enough.signal.aborted || doneBytes < readBytesMax || doneBytes >= totalBytes) return;
        if (samples.every(({ count }) => count === 0)) return;
        share = doneBytes / totalBytes;
        enough.abort();
      },
    });
    if (report.documents === 0 && !enough.signal.aborted) throw noText(paths, report.left);
    const count = counter?.count;
    const isCounted = unit && count && (count.isByField || unitFieldOf(unit).isOptional);
    return {
      share,
      ...(report.warnings && { warnings: report.warnings }),
      ...(isCounted && { units: count.units }),
    };
  } catch (error) {
    if (!enough.signal.aborted) throw error;
  }
  return { share };
}

/**
 * Counts the tokens and conversations in text data, from a sample if the data are large. Throws `TokenizerError`, and
 * `DocumentsError` for a path that is missing or has no text.
 */
export async function measureTexts(options: MeasureTextsOptions): Promise<TextMeasure> {
  return await measureAsPeer(options, {});
}

/** The same, as a certain peer reads them. */
export async function measureAsPeer(
  options: MeasureTextsOptions,
  reading: PeerReading,
): Promise<UnitMeasure> {
  const { encodeConversation, unlearned } = await import('@murmuration/datasets');
  const given = options.tokenizer;
  const source = typeof given === 'object' ? undefined : await sourceAt(given);
  const tried = options.thinking === undefined ? withThinking(source, true) : undefined;
  let tokenizer = typeof given === 'object' ? given : tokenizerOf(tried ?? source, options.thinking);
  const [chats, plain] = [new SampledTexts(sampledBytesMax), new SampledTexts(sampledBytesMax)];
  const { share, ...found } = await sampleInto(
    ({ turns }) => (turns && tokenizer.arrange ? chats : plain),
    [chats, plain],
    options,
    reading,
  );

  const encode = ({ turns = [] }: TextPiece): ReturnType<typeof encodeConversation> =>
    encodeConversation(turns, { tokenizer, learnsAll: false });
  const thinking =
    tried && chats.count > 0 ? chats.pieces.some((piece) => encode(piece)?.reasoning?.learned) : undefined;
  if (thinking === false) tokenizer = tokenizerOf(source, false);
  const sequences = chats.pieces
    .map((piece) => encode(piece)?.tokens ?? [])
    .filter(({ length }) => length > 0);
  const lengths = sequences.map(({ length }) => length - 1).sort((left, right) => left - right);
  const learned = sum(sequences.map((tokens) => [...tokens].filter((token) => token < unlearned).length));
  const ofAllChats = (count: number): number =>
    Math.round((count * chats.count) / Math.max(1, chats.pieces.length) / share);
  const sampledTokens = sum(plain.texts.map((text) => tokenizer.encode(text).length));
  const sampledBytes = sum(plain.texts.map(({ length }) => length));
  return {
    conversations: ofAllChats(lengths.length),
    lengths,
    conversationTokens: ofAllChats(sum(lengths)),
    learnedTokens: ofAllChats(learned),
    textTokens: Math.round((sampledTokens * plain.bytes) / Math.max(1, sampledBytes) / share),
    isExact: share === 1 && [chats, plain].every(({ count, pieces }) => count === pieces.length),
    ...(thinking !== undefined && { thinking }),
    ...found,
  };
}
