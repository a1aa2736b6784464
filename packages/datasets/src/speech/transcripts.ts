/** The files that say what is spoken: tables and ELAN. Each parser gets text in NFC, with `\n`. */
import { withHint } from '@murmuration/base';
import {
  beginsWithRecord,
  type Cue,
  excelDelimiter,
  LeftOut,
  rowsOfJson,
  secondsOf,
} from '@murmuration/documents';
import { DomUtils, parseDocument } from 'htmlparser2';
import Papa from 'papaparse';
import { audioName } from './decode-audio.ts';

export interface ListedClip extends Partial<Cue> {
  /** As the table has it. */
  readonly file: string;
  readonly text: string;
  readonly isTest: boolean;
  readonly problem?: string;
}

const fileNames = [/^(audio|wav)?[ _-]?(file)?[ _-]?(name|path)?$/i, /^(clip|recording|id)$/i];
const textNames = [/^(text|sentence|transcript(ion)?)$/i, /text|sentence|transcri/i];

/** What a spreadsheet has above a header that names both columns. */
const titleLines =
  /^(?:.*\n){0,10}?(?=[^.\n]*\n)(?=.*\b(?:file_?name|file|path)\b)(?=.*\b(?:text|sentence|transcript(?:ion)?)\b)/i;

function rowsOf(text: string): readonly (readonly string[])[] {
  if (beginsWithRecord(text)) return rowsOfJson(text);
  const [excel = '', declared] = excelDelimiter.exec(text) ?? [];
  const body = text.slice(excel.length).replace(titleLines, '').trimStart();
  const delimiter = declared ?? /[\t;,|]/.exec(body)?.[0] ?? ',';
  const { data, errors } = Papa.parse<string[]>(body, { delimiter, skipEmptyLines: 'greedy' });
  // Common Voice and LJSpeech never quote, so a sentence may have a quotation mark that nothing closes.
  const isUnquoted = /[\t|]/.test(delimiter) && (errors.length > 0 || body.startsWith('client_id'));
  if (errors.length > 0 && !isUnquoted)
    throw new LeftOut(`row ${1 + (errors[0]?.row ?? 0)} has an unmatched quotation mark`);
  return isUnquoted ? body.split('\n').flatMap((line) => (line.trim() ? [line.split(delimiter)] : [])) : data;
}

/** Nothing for a table about something else. Without a header, the first column is the file and the second its text. */
export function clipsOfTable(
  text: string,
  isFile: (written: string) => boolean,
  field?: string,
): readonly ListedClip[] {
  const rows = rowsOf(text).map((row) => row.map((cell) => cell.trim()));
  const [header = []] = rows;
  const columnOf = (patterns: readonly RegExp[]): number =>
    patterns.map((pattern) => header.findIndex((name) => name && pattern.test(name))).find((at) => at >= 0) ??
    -1;
  const hasHeader = !isFile(header[0] ?? '');
  const listed = rows.slice(Number(hasHeader));
  const hasFiles = (at: number): boolean => listed.some((row) => row[at] && isFile(row[at]));
  const hasExtension = (cell: string): boolean => audioName.test(cell) && isFile(cell);
  const file = [hasHeader ? columnOf(fileNames) : 0, listed[0]?.findIndex(hasExtension) ?? -1].find(hasFiles);
  if (file === undefined) return [];
  const named = field === undefined ? columnOf(textNames) : header.indexOf(field);
  const [spoken, split] = hasHeader ? [named, columnOf([/^split$/i])] : [1, -1];
  if (spoken < 0)
    throw new LeftOut(
      withHint(
        `it has no column "${field ?? 'text'}", only ${header.join(', ')}`,
        'Pass --field with one of them',
      ),
    );
  const [start, end] = [columnOf([/^(start|begin)([ _]time)?$/i]), columnOf([/^end([ _]time)?$/i])];
  const width = hasHeader
    ? header.length
    : listed.reduce((least, row) => Math.min(least, Math.max(2, row.length)), Infinity);
  return listed.map((row) => ({
    file: row[file] ?? '',
    text: row[spoken] ?? '',
    isTest: /^test$/i.test(row[split] ?? ''),
    ...(row[start] && row[end] && { start: secondsOf(row[start]), end: secondsOf(row[end]) }),
    ...(row.slice(width).some(Boolean) && {
      problem: 'its row has too many cells. Put a text with commas in quotation marks',
    }),
  }));
}

const transcriptTier = /^(tx|trs|orth)|transcri|phrase-(txt|segment)/i;
const otherTier = /transl|tradu|gloss|gls|note|comment|^(ft|ref|id)(?![a-z])/i;

/**
 * The tiers named `field`, for any speaker after an @. Otherwise those named as transcripts, or else the independent ones. Of
 * annotations with the same times, only the first counts: the others are translations.
 */
export function readElan(
  text: string,
  field?: string,
): { readonly cues: readonly Cue[] } & Readonly<Record<'media' | 'tiers' | 'otherTiers', readonly string[]>> {
  const document = parseDocument(text, { xmlMode: true });
  const all = (name: string, within: Parameters<typeof DomUtils.getElementsByTagName>[1] = document) =>
    DomUtils.getElementsByTagName(name, within);
  const slots = new Map(
    all('TIME_SLOT').map(({ attribs }) => [attribs.TIME_SLOT_ID, Number(attribs.TIME_VALUE) / 1_000]),
  );
  const annotationsIn = (within?: Parameters<typeof all>[1]) => [
    ...all('ALIGNABLE_ANNOTATION', within),
    ...all('REF_ANNOTATION', within),
  ];
  const byId = new Map(annotationsIn().map(({ attribs }) => [attribs.ANNOTATION_ID, attribs]));
  const tiers = all('TIER').map((tier) => ({ tier, name: tier.attribs.TIER_ID ?? '' }));
  const choices = field
    ? [tiers.filter(({ name }) => name === field || name.startsWith(`${field}@`))]
    : [
        tiers.filter(({ name }) => transcriptTier.test(name)),
        tiers.filter(({ tier, name }) => !tier.attribs.PARENT_REF && !otherTier.test(name)),
      ];
  const chosen = choices.find((some) => some.some(({ tier }) => annotationsIn(tier).length > 0));
  if (!chosen)
    throw new LeftOut(
      withHint(
        `it has no tier ${field ? `"${field}"` : 'with transcripts'}, only ${tiers.map(({ name }) => name).join(', ')}`,
        'Pass --field with one of them',
      ),
    );
  const cues = new Map<string, Cue & { readonly tier: string }>();
  const others = new Set<string>();
  for (const { tier, name } of chosen)
    for (const annotation of annotationsIn(tier)) {
      const timed = byId.get(annotation.attribs.ANNOTATION_REF) ?? annotation.attribs;
      const [start = Number.NaN, end = Number.NaN] = [
        slots.get(timed.TIME_SLOT_REF1),
        slots.get(timed.TIME_SLOT_REF2),
      ];
      const [key, spoken] = [`${start} ${end}`, DomUtils.textContent(annotation).trim()];
      if (spoken && !cues.has(key)) cues.set(key, { start, end, text: spoken, tier: name });
      else if (spoken && !field) others.add(name);
    }
  const urls = all('MEDIA_DESCRIPTOR').flatMap(({ attribs }) =>
    [attribs.RELATIVE_MEDIA_URL ?? [], attribs.MEDIA_URL ?? []].flat(),
  );
  return {
    cues: [...cues.values()],
    media: urls,
    tiers: [...new Set(cues.values().map(({ tier }) => tier))],
    otherTiers: [...others],
  };
}
