/**
 * Finds people's files and reads the text that is in them, whatever their names, encodings and formats are. What holds
 * no text is left out, and the report says why.
 *
 * @example
 * const report = await readTexts(['texts'], taker); // a `TextTaker` of `@murmuration/data`
 * console.log(report.documents, report.left);
 */
export { speakersInWords } from './chats/speakers.ts';
export { DocumentsError, type DocumentsErrorCode } from './errors.ts';
export { type FileRecords, type PlacedRecord, readRecords } from './read-records.ts';
export { readTexts } from './read-texts.ts';
export type { ReadingOptions, ReadingProgress, UnitOptions } from './reading.ts';
export { countReasons, noText } from './reasons.ts';
export type { Amount, DocumentsReport, LeftFile } from './report.ts';
