/** A former entry point, kept for compatibility. */

export type { DocumentsProgress as ReadingProgress } from '@murmuration/datasets';
export {
  type Amount,
  countReasons,
  DocumentsError,
  type DocumentsErrorCode,
  type DocumentsReport,
  type FileRecords,
  type LeftFile,
  noText,
  type PlacedRecord,
  type ReadingOptions,
  readRecords,
  readTexts,
  speakersInWords,
  type UnitOptions,
} from '@murmuration/datasets';
