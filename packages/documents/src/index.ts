/** Files to texts and conversations: see `readTexts`. */
export { speakersInWords } from './chats/speakers.ts';
export type { Block } from './content/blocks.ts';
export { isClassField } from './conversations/named-pair.ts';
export { dataRevision } from './data-revision.ts';
export { folderDepthMax, probeBytes, sampledRecords } from './defaults.ts';
export { decodeText, encodingOf } from './encodings/decode-text.ts';
export {
  DocumentsError,
  type DocumentsErrorCode,
  inOneLine,
  LeftOut,
  type ReasonCode,
  reasonOf,
  TakerFailed,
  WithoutUnit,
} from './errors.ts';
export { excelSheets } from './formats/excel-sheets.ts';
export { isTextName } from './formats/field-names.ts';
export { elementsIn } from './formats/json-list.ts';
export { beginsWithRecord, JsonColumns, recordIn, rowsOfJson } from './formats/json-rows.ts';
export {
  combinationsInWords,
  emptyLabelsInWords,
  labelSplitterOf,
  labelsIn,
  listInWords,
} from './formats/label-lists.ts';
export { isParquet, withShownRounding } from './formats/parquet.ts';
export { openParquet } from './formats/parquet-rows.ts';
export type { ReadingOptions } from './formats/reading.ts';
export { type FileRecord, textFieldsOf } from './formats/records.ts';
export { isTooMany } from './formats/row-check.ts';
export {
  type Cells,
  countNames,
  type Sheet,
  type SheetFormat,
  type WantedColumns,
} from './formats/sheet.ts';
export { type Cue, cuesOfSubtitles, secondsOf } from './formats/subtitles.ts';
export { isRecordWith, isSureHeader } from './formats/sure-header.ts';
export { type Cell, columnKeyOf, type DecimalMark, isMissing, unsavedFormula } from './formats/table-cell.ts';
export { delimiterOf, delimiters, usualWidth } from './formats/table-delimiter.ts';
export { excelDelimiter, rowsIn, unclosed } from './formats/table-rows.ts';
export { linesIn } from './formats/whole-lines.ts';
export { blocksOfMarkdown } from './markdown/markdown-blocks.ts';
export { listMarker, unwrapped } from './markdown/wrapped-lines.ts';
export { hasGuessedEncoding, withSource } from './open-files.ts';
export { readBeginning } from './read-beginning.ts';
export { type FileRecords, type PlacedRecord, readRecords } from './read-records.ts';
export { readFound, readTexts } from './read-texts.ts';
export { countReasons, guessInWords, guessWarnings, isUnread, noText, remediesFor } from './reasons.ts';
export type { Amount, DocumentsReport, LeftFile } from './report.ts';
export { loadScan } from './secrets/scanner.ts';
export { surveyedBytesMax } from './selection/defaults.ts';
export { findFiles, isFilePath, namedBy, pathOfFound } from './selection/find-files.ts';
export { type FoundTexts, findTexts } from './selection/find-texts.ts';
export { isWithin } from './selection/folders.ts';
export { compareSelection, type Lapse, type SelectedFiles } from './selection/lapsed-exclusions.ts';
export { type ChosenFiles, movedExclusions } from './selection/moved-exclusions.ts';
export { passedOverReason } from './selection/passed-over.ts';
export { DiskFile } from './source/disk-file.ts';
export { isMail } from './source/is-mail.ts';
export { slackFolderAt } from './source/slack-folder.ts';
export type { SourceFile, TextContent } from './source/source-file.ts';
export { archiveOf, inArchive, readPart } from './source/zip-archive.ts';
export { isPresent } from './source/zip-folder.ts';
export { surveyFiles, surveyTexts, type TextSurvey } from './survey-texts.ts';
export type { FileMark, ReadFile, TextPiece, TextTaker } from './text-taker.ts';
export { isPatientName, number, type Patients, patientName, person, wordsOf } from './units/patient-names.ts';
export { type TextDigests, TextMarker } from './units/text-marker.ts';
export { isLongNumber, noUnitInWords, readUnit, unitValueOf } from './units/unit-value.ts';
