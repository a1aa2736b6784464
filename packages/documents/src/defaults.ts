import { GiB, KiB, MiB, minute, second } from '@murmuration/base';

export const filesMax = 200_000;
/** Python's `json` stops at about the same depth. */
export const jsonDepthMax = 1_000;
export const folderDepthMax = 32;
/** Files that a scan for changes examines before it yields to the event loop: about a millisecond on a local disk. */
export const listedAtOnce = 128;

/** A longer text is handed on in pieces. */
export const textPieceBytes: number = 4 * MiB;

/** Short texts are handed on together, about so many bytes at once. */
export const batchBytes: number = MiB;

/** Often enough for a progress bar, and for others who wait for the process. */
export const progressEveryMs = 100;

/** What is read of a file to find out what it is; most pictures and programs are known by less. */
export const probeBytes: number = 64 * KiB;
/** What is read at once: more makes nothing faster. */
export const readBytes: number = MiB;
/** Rows of a Parquet file that become records at once. */
export const parquetBatchRows = 4_096;
/** Of the columns that are read, uncompressed. As strings and objects they take up to four times as much. */
export const rowGroupBytesMax: number = 512 * MiB;
/** A zero this early tells that a file is no UTF-8 text. */
export const binaryProbeBytes: number = 8 * KiB;

/**
 * Tabs and zeros in UTF-8. In UTF-16, where all letters of a script begin with the same byte, it may be one of them.
 */
export const controlsShareMax = 0.1;
/** Enough to tell UTF-16 and UTF-32 from binary files. chardet takes almost a millisecond for each kilobyte. */
export const unicodeProbeBytes = 256;

/** How far is read ahead to find out what ends the lines; most texts show it in their first lines. */
export const lookAheadBytes: number = 16 * MiB;

/** Of what a sample begins with, characters that are shown. */
export const beginningCharacters = 200;

/** A file within a packed file within a packed file is made to be endless. */
export const packedTimesMax = 2;

/** What packed files may unpack to, times their size: text reaches 3 to 20, logs of equal lines 100. */
export const packedRatioMax = 250;
/** Small ones in any case. */
export const unpackedBytesMin: number = 64 * MiB;
export const unpackedBytesMaxOf = (fileBytes: number): number =>
  Math.max(packedRatioMax * fileBytes, unpackedBytesMin);

/** The list of the files in a ZIP: `filesMax` of them, with long names. */
export const zipDirectoryBytesMax: number = 64 * MiB;

/** JSON in one piece, which becomes values in memory of several times its size. JSON lines have no such limit. */
export const jsonBytesMax: number = 128 * MiB;
/** Records that are looked at to find the field with the text. */
export const sampledRecords = 200;
/** Fewer of long ones. */
export const sampledBytesMax: number = 16 * MiB;
/** Of the names of a file's fields, where people named another one: in characters. */
export const shownNamesMax = 200;
/** Fields within each other among which text is looked for. */
export const nestedFieldsMax = 3;
/** Letters in a field on average, from which on it is taken for text though its name says nothing. */
export const textLettersMin = 20;
/** That field has so many times the letters of any other one. An abstract has 8 to 15 times those of its title. */
export const textLeadMin = 4;
/** So many languages of a record make 12 examples. The 200 of FLORES would make 39,800. */
export const pairedLanguagesMax = 4;
/** Cells that recur more often on average are categories. Under a language's name, a sentence may have several translations. */
export const cellRepeatsMax = { named: 10, unnamed: 2 } as const;
/** Subtitles without punctuation are cut into paragraphs at a pause, or at this length. */
export const spokenParagraph = { pauseSeconds: 2, charactersMax: 400 } as const;
/** Columns that a review offers, and the length of the example beside each: one line of a form. */
export const offeredColumnsMax = 30;
export const exampleCharacters = 80;
/** To see whether a field is learned, so much of so many of its texts is looked for: the time stays linear. */
export const comparedCharacters = 100;
export const comparedTextsMax = 16;
/** Fields that are reported as not learned. Keys of JSON may be ids, of which there is no end. */
export const unreadFieldsMax = 32;
/** Findings of one kind that are named: in one file, and in a report. All are counted. */
export const findingsMax = { file: 100, report: 1_000 } as const;
/** Warnings about whole files in a report. */
export const fileWarningsMax = 32;

/** A chat log has two exchanges or more, and a time on one line in ten, since messages may have several lines. */
export const chatMessagesMin = 4;
export const chatLineShareMin = 0.1;
/** People ask questions, and programs that write logs hardly ever do. */
export const chatQuestionShareMin = 0.03;
/** Spellings of names and flags that are remembered; a data set has some dozens. */
export const knownNamesMax = 10_000;
/** Rows among which the names of a table's columns are looked for. */
export const headerRowMax = 10;
/** A text with fewer rows below names is no table, unless its name says so. */
export const tableRowsMin = 5;
/** A table is read in such pieces. */
export const tablePieceBytes: number = MiB;
/** One row. A quotation mark that nobody closes would make one of the whole file. */
export const rowCharactersMax: number = 64 * MiB;

/** A longer pause ends a conversation in a chat export: people often reply after a meeting or a meal. */
export const chatPauseMs: number = 180 * minute;
/** Of a conversation from a chat export: 200 to 400 tokens, so that it fits a context of 512. */
export const chatBytesMax = 800;
/** What a chat template adds to a turn, 4 or 5 tokens, as bytes of text. */
export const chatTurnBytes = 16;
/** Speakers of a chat export that are named in its report. */
export const shownSpeakersMax = 20;

/** Of XML, what must be sentences in a book or an article: those with notes for linguists have few. */
export const proseShareMin = 0.2;
/** HTML and RTF, which are one text each. */
export const markupBytesMax: number = 128 * MiB;
/**
 * Elements of pages and documents, or lists of JSON, within each other. Pages that close nothing reach some hundreds;
 * each end looks through all of them.
 */
export const markupDepthMax = 4_000;

/** Word, OpenDocument, EPUB and PDF files, with their pictures. */
export const documentBytesMax: number = 512 * MiB;
/** What the files in a document unpack to, together. */
export const unpackedBytesMax: number = 256 * MiB;

export const pdfPagesMax = 20_000;
/** The library remembers pages, 100 kB each, until it is told to forget them; then it reads their fonts again. */
export const pdfPagesKept = 100;
/** A page takes 10 to 50 ms, a map some seconds; drawings with millions of letters take for ever. */
export const pdfPageTimeMaxMs: number = 30 * second;
/** A file's values in memory; books take some hundred megabytes. */
export const pdfMemoryMaxBytes: number = GiB;
/** A thread starts in a quarter of a second, so that it waits for the next file. */
export const pdfIdleMs: number = 10 * second;

/** Different fields in the records of a JSON table. More are keys that identify rows. */
export const jsonColumnsMax = 65_536;
