/** All formats that text is read from. The first one that matches a file reads it. */
import { alignedLines } from './aligned-lines.ts';
import { discord, slack, telegram, whatsApp } from './chat-exports.ts';
import { docx } from './docx.ts';
import { epub } from './epub.ts';
import type { Format } from './format.ts';
import { html } from './html.ts';
import { json } from './json.ts';
import { jsonLines } from './json-lines.ts';
import { mail } from './mail.ts';
import { mediaWiki } from './mediawiki.ts';
import { notebook } from './notebook.ts';
import { odt } from './odt.ts';
import { parquet } from './parquet.ts';
import { pdf } from './pdf.ts';
import { plainText } from './plain-text.ts';
import { pptx } from './pptx.ts';
import { rtf } from './rtf.ts';
import { spreadsheet } from './spreadsheet.ts';
import { subtitles } from './subtitles.ts';
import { tabbedPairs } from './tabbed-pairs.ts';
import { table } from './table.ts';
import { tmx } from './tmx.ts';
import { xml } from './xml.ts';

export const formats: readonly Format[] = [
  docx,
  pptx,
  spreadsheet,
  odt,
  epub,
  pdf,
  parquet,
  rtf,
  tmx,
  subtitles,
  html,
  mediaWiki,
  xml,
  mail,
  notebook,
  telegram,
  discord,
  slack,
  whatsApp,
  alignedLines,
  tabbedPairs,
  jsonLines,
  json,
  table,
  plainText,
];
