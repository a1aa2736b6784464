/** The numbers of each folder, in the order in which data pass through them. */
import { GiB, KiB, MiB, second } from '@murmuration/base';

// images/

/** Files that are looked at for pictures: ImageNet has 1.3 million, and each takes about 200 bytes here. */
export const picturesMax = 2_000_000;

/** A picture that says it is larger is made to fill the memory; cameras reach 200 million. */
export const pixelsMax: number = 2 ** 28;

/**
 * Decoded pictures that are kept, so that later passes need not decode them: 680,000 of 28 × 28 × 1 or 3,500 of
 * 224 × 224 × 3. Several peers on one machine can afford it.
 */
export const keptBytesMax: number = 512 * MiB;

/** Pictures that are decoded before they are asked for: a batch of 800 for ImageNet. */
export const aheadBytesMax: number = 128 * MiB;

/** Pictures whose first bytes are read before training, spread over all: about a millisecond each. */
export const checkedPicturesMax = 5_000;
/** Of those, as many are decoded as have `all` pixels, where each counts as at least `each`: a few seconds. */
export const inspectedPixels: Readonly<Record<'all' | 'each', number>> = { all: 2 ** 28, each: 2 ** 18 };
/** Images of more than 8 bits that are in memory at full size: 36 MB each for a radiograph. */
export const deepPicturesAtOnce = 4;
/** Node reads files on four threads. */
export const checkedAtOnce = 8;

/** A list of a million files takes about 50 MB. */
export const tableBytesMax: number = 256 * MiB;
export const classNamesBytesMax: number = 256 * KiB;

/** Titles, dates and the names of the columns stand above the first file of a table. */
export const headerRowsMax = 10;
/** Rows by which the column with the files is found. */
export const sampledRows = 200;

/** An IDX file in memory: 1.3 million pictures of 28 × 28. */
export const idxBytesMax: number = GiB;

/** What is read of a picture to tell it from others: so much of a compressed one is never the same twice. */
export const traceBytes: number = 16 * KiB;

/** Of a DICOM file: what contains its SOP class, what contains nearly any header, and what a deflated one may expand to. */
export const dicomBytes = {
  start: 256,
  header: (32 * KiB) as number,
  inflatedMax: (1_024 * MiB) as number,
} as const;

// arrays/

/** Longest header of a `.npy` file: version 1.0 holds at most 65,535 bytes, and NumPy's own are below 128. */
export const npyHeaderBytesMax: number = 64 * KiB;

/** Most dimensions of an array: as many as a tensor of `onnx` may have. */
export const rankMax = 16;

// split/

/** From this many bytes on, a segment ends at the next line whose hash says so. */
export const segmentBytesMin: number = 1 * KiB;

/**
 * From this many bytes on, a segment ends at the next line end, whatever its hash; a longer line is cut. With lines of
 * 60 to 130 bytes the mean is 2 to 3 KiB.
 */
export const segmentBytesMax: number = 4 * KiB;

/** One line in so many ends a segment. */
export const segmentLinesMean = 16;

/** A shorter sentence, such as a heading or a list's number, joins the next one. */
export const sentenceBytesMin = 16;

/** From this many bytes on, a sentence ends with its line: code and verse may have no full stop. */
export const sentenceBytesMax = 256;

/** Share of the segments, or rows, that is held out of training. */
export const heldOutShare = 0.1;

/** What a sketch reads of some data, which bounds its time and size, and what it hashes. */
export const sketchSizes = {
  filesMax: 2_000,
  /** Large files share the following maxima, but no more than so many do. */
  sharesMax: 16,
  textBytesMax: 2_000_000,
  cellsMax: 200_000,
  /** A text counts as one more cell for so many characters. */
  cellLength: 16,
  pixelValuesMax: 400_000_000,
  arrayValuesMax: 8_000_000,
  arrayRowsMax: 50_000,
  /** A larger JSON file is read as text only, since its table would be parsed as a whole. */
  jsonBytesMax: 8_000_000,
  /** A narrower array is compared as a table. */
  arrayColumnsMax: 64,
  /** Fewer different values in a column or an image may be equal by chance; so may shorter documents and lines. */
  valuesMin: 16,
  documentBytesMin: 1_024,
  lineWordsMin: 3,
  phraseWords: 8,
  /** With a hash of every phrase, a reader of the ledger could guess the text word by word. */
  phrasesPerHash: 4,
  /** So many rows in sequence, of which so many differ, identify even a table of yes and no. */
  sequenceRows: 24,
  sequenceVarietyMin: 4,
} as const;

/** How much two sketches must share. */
export const sketchMatch = {
  hashesMin: 8,
  /** A file with so many hashes is also compared alone, so that other files do not hide it. */
  fileHashesMin: 32,
  /** Unrelated data may share a placeholder or a license. */
  samplesMin: 3,
  samplesShare: 0.01,
  /** Standard deviations above the matches by chance. */
  deviations: 3,
  /** An example table is private with so many matching rows for each match by chance, or one known person in so many. */
  exampleOdds: 4,
} as const;

/** A held-out segment of which more than this share, in bytes, stands in training line for line measures memory. */
export const knownShareMax = 0.5;

// corpus/

/** Raised when what is in the files changes: those of another version are read again. */
export const formatVersion = 7;

/** The same for text by units alone. */
export const unitFormatVersion = 3;

/** Files are written and copied in such pieces. */
export const writtenPieceBytes: number = MiB;

/** A peer that is killed while it reads has at most so much to read again, beside the file that it was at. */
export const commitEveryMs: number = 5 * second;

/** Text is made tokens of in such stretches: longer ones would only take memory. */
export const stretchBytes: number = 64 * KiB;

/**
 * Held-out text that is measured, the segments that drew lowest. A small model takes minutes for it, and the mean of so
 * many tokens is known to a thousandth of a bit. Text up to ten times as long is measured as a whole.
 */
export const measuredBytesMax: number = 16 * MiB;

/** Less plain text than this is split by sentences: it has a dozen segments at most, each a tenth of it or more. */
export const smallTextBytesMax: number = 32 * KiB;

/** Of fewer conversations an exact share is held out. Of 200, chance holds out 20 ± 4. */
export const smallConversationsMax = 200;

/** A small data set is read at each start, so it must also be small in bytes. */
export const smallBytesMax: number = 4 * MiB;

/** So many different documents always have a validation split. Of fewer, one is too large a part to go without. */
export const splitDocumentsMin = 5;

/** So many times that is kept of the rest, to choose from when files come and go. */
export const keptHeldOut = 4;

/** Less than this is not worth a copy of the rest when files have gone. */
export const staleBytesMin: number = 256 * MiB;

/** Room that is left on the disk for the peer's blobs and checkpoints; as much as the tokens take, if that is less. */
export const roomLeftBytes: number = GiB;

/** Other work of the process has its turn this often while text comes in. */
export const turnMs = 50;

/** Programs write each progress down, for hours. */
export const corpusProgressEveryMs: number = second;

/** The time left is what the rest takes at the pace of so long. */
export const paceWindowMs: number = 30 * second;

/** Whether the disk has room for the rest is looked at this often. */
export const roomCheckMs: number = 2 * second;

/** A text that changes while it is read again may be split by another rule once more. */
export const attemptsMax = 3;

// sampling/

/** Conversations that are evaluated however little is asked for: the loss of one answer is mostly chance. */
export const evaluatedSpansMin = 8;

// batches/

/** Values of one input of a micro-batch: 2 GiB of int64, more than any graph of 4 GiB of parameters has use for. */
export const inputValuesMax: number = 2 ** 28;

/**
 * Of each array so much is read when it is opened, in pieces, to find values that no step could use: seconds from a
 * disk. What lies behind is checked as it is read.
 */
export const scannedBytesMax: number = GiB;
export const scanPieceBytes: number = MiB;

/** Height or width of pictures where a graph takes any: what networks for ImageNet are trained with. */
export const pictureSide = 224;

/** Batches of samples in a row that are left out for wrong values before that is what the whole data is like. */
export const badBatchesMax = 1_000;

/**
 * Where a part of some text is measured, the last window may reach further: so much more is read for each of its
 * tokens, which have some 4 bytes.
 */
export const beyondTokenBytes = 32;

/** Tokens of a conversation that is evaluated whole, beyond a run's context: their logits take 0.8 GB at 50,000 classes. */
export const evaluationContextMax = 4_096;

/** Rows among which the header of a table of samples is looked for: reports have titles, filters and dates above it. */
export const tableHeaderRowMax = 30;
/** Cells of a table of samples, which is kept in memory: 1 GiB of float32. */
export const tableCellsMax: number = 2 ** 28;
/** Cells of each column from which its type and scaling are inferred. */
export const profiledCells = 8_192;
/** A column with more different values is more likely a name or a code than a category. A schema may declare more. */
export const inferredCategoriesMax = 100;
/** A label with more different integers is a quantity. */
export const numericClassesMax = 20;
/** A larger file is no declared schema. */
export const schemaBytesMax: number = MiB;

/** Samples per forward pass of a prediction. A row of numbers costs less than a call to the engine, so many share one. */
export const predictionBatch = { samples: 16, tableRows: 1_024 } as const;
/** An inferred schema has no value of fewer patients: the usual threshold of small-cell suppression. */
export const publishedPatientsMin = 5;
/** An example table of so few rows was typed by hand, and hardly a value in it has five patients. */
export const madeUpRowsMax = 30;
/** Different values of a column that inference counts. */
export const profiledValuesMax = 2_048;
/** Fewer values show neither a column's distribution nor its relation to the label. */
export const judgedValuesMin = 20;
/** A column may be in another unit beyond this distance of its median in scales, or ratio of magnitudes. */
export const otherUnit = { scales: 2.5, ratio: 3.5 } as const;
/** A column with a larger share of clipped rows gets a warning. A skewed column's own tail is usually smaller. */
export const notableClippedShare = 0.02;
/** Of the censored rows, or of the events, the share that may lack a duration, and a count that always may. */
export const missingDurationsMax = { share: 0.1, count: 4 } as const;
/** No date is a smaller number: a calendar year, or days or seconds since 1900, 1960 or 1970. */
export const numericDateMin = 1_900;
/** The years 2000 to 2049, as a spreadsheet numbers their days. */
export const dateSerials = { min: 36_526, max: 54_788 } as const;
/** A column that explains this share of the label's variation nearly gives it away. */
export const leakingShare = { classes: 0.9, numbers: 0.98 } as const;
/** Columns of a table that are tried as its patient column. */
export const patientCandidatesMax = 8;

/** Samples and tokens that generated answers and recitation are measured on at most. Reading them takes milliseconds. */
export const examplesMax = 1_024;
export const exampleTokensMax: number = 2 ** 17;

/** What counts as a column of class labels. The rows suffice for a table that is sorted by class; Banking77's longest label has 48 characters. */
export const labelColumn = { rowsMax: 5_000, repeatsMin: 5, lengthMax: 64, wordsMax: 4 } as const;
