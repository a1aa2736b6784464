import { withHint } from '@murmuration/base';
import { createQuota, type Finding } from './content/findings.ts';
import { isClassField } from './conversations/named-pair.ts';
import { fileWarningsMax, findingsMax, unreadFieldsMax } from './defaults.ts';
import { isUnsentKind } from './discarded/sent-mail.ts';
import type { Reason } from './errors.ts';
import { droppedInWords, skippedInWords } from './formats/row-check.ts';
import type { Amount, DocumentsReport, LeftFile, Repair } from './report.ts';
import type { ChatSpeakers, ReadFile } from './text-taker.ts';

const nothing: Amount = { files: 0, documents: 0, bytes: 0, tokens: 0 };

const sum = (amount: Amount, { documents, bytes }: ReadFile, tokens: number): Amount => ({
  files: amount.files + 1,
  documents: amount.documents + documents,
  bytes: amount.bytes + bytes,
  tokens: amount.tokens + tokens,
});

/** One for all files with the same fields. */
function fieldWarnings(files: readonly ReadFile[]): readonly string[] {
  const groups = Map.groupBy(files, ({ unread = [] }) => {
    const fields = `text fields that are not trained on: ${unread.map((name) => JSON.stringify(name)).join(', ')}`;
    const answer = JSON.stringify(unread.find(isClassField) ?? unread[0]);
    return withHint(
      `${fields}. Merge a field into the text, or beside a prompt name it "context" or "reasoning"`,
      `To learn ${answer} as the answer, pass \`--prompt-field NAME --answer-field ${answer}\`.`,
    );
  });
  const all = Array.from(
    groups,
    ([text, same]) => `${same[0]?.path}${same.length > 1 ? ` and ${same.length - 1} more` : ''}: ${text}`,
  );
  return all.length > unreadFieldsMax
    ? [...all.slice(0, unreadFieldsMax), 'More files have text fields that are not trained on.']
    : all;
}

const firstWarnings = (all: readonly string[]): readonly string[] =>
  all.length > fileWarningsMax
    ? [...all.slice(0, fileWarningsMax), `Warnings about other files: ${all.length - fileWarningsMax}.`]
    : all;

/** Writes down what becomes of each file. */
export class ReportWriter {
  readonly #left: LeftFile[];
  readonly #guesses: { readonly path: string; readonly guess: string }[] = [];
  readonly #speakers: (ChatSpeakers & { readonly path: string })[] = [];
  readonly #translations: { readonly path: string; readonly languages: readonly string[] }[] = [];
  readonly #formats = new Map<string, Amount>();
  readonly #partlyRead: ReadFile[] = [];
  readonly #warnings: string[] = [];
  readonly #findings: (Finding & { readonly path: string })[] = [];
  readonly #found = { leftOut: 0, flagged: 0 };
  readonly #admits = createQuota(findingsMax.report);
  #total = nothing;
  #beginning = '';

  constructor(left: readonly LeftFile[]) {
    this.#left = [...left];
  }

  add(file: ReadFile, tokens: number): void {
    if (this.#total.files === 0) this.#beginning = file.beginning;
    this.#total = sum(this.#total, file, tokens);
    this.#formats.set(file.format, sum(this.#formats.get(file.format) ?? nothing, file, tokens));
    if (file.skipped) this.leave(file.path, { reason: skippedInWords(file.skipped), code: 'rows' });
    for (const dropped of file.dropped ?? [])
      this.leave(file.path, {
        reason: droppedInWords(dropped),
        code: isUnsentKind(dropped.what) ? 'others-mail' : 'rows',
      });
    if (file.unread) this.#partlyRead.push(file);
    if (file.speakers) this.#speakers.push({ path: file.path, ...file.speakers });
    if (file.translated) this.#translations.push({ path: file.path, languages: file.translated });
    if (file.guess !== undefined) this.#guesses.push({ path: file.path, guess: file.guess });
    for (const warning of file.warnings ?? []) this.#warnings.push(`${file.path}: ${warning}`);
    this.addFindings(file.path, file);
  }

  addFindings(
    path: string,
    { findings = [], findingCounts }: Pick<ReadFile, 'findings' | 'findingCounts'>,
  ): void {
    this.#found.leftOut += findingCounts?.leftOut ?? 0;
    this.#found.flagged += findingCounts?.flagged ?? 0;
    for (const finding of findings) if (this.#admits(finding)) this.#findings.push({ path, ...finding });
  }

  leave(path: string, reason: Reason, repair?: Repair): void {
    this.#left.push({ path, ...reason, ...repair });
  }

  get written(): DocumentsReport {
    const warnings = [...fieldWarnings(this.#partlyRead), ...firstWarnings(this.#warnings)];
    return {
      ...this.#total,
      formats: Object.fromEntries(this.#formats),
      left: this.#left,
      guesses: this.#guesses,
      ...(this.#speakers.length > 0 && { speakers: this.#speakers }),
      ...(this.#translations.length > 0 && { translations: this.#translations }),
      ...(warnings.length > 0 && { warnings }),
      ...(this.#findings.length > 0 && { findings: this.#findings, findingCounts: this.#found }),
      beginning: this.#beginning,
    };
  }
}
