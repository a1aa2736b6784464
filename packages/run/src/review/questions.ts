/** What an owner can answer in a review, so that the files are read otherwise. */
import type { surveyFiles } from '@murmuration/documents';
import { askedSpeakersMax, askedTablesMax } from './defaults.ts';

type Survey = Pick<Awaited<ReturnType<typeof surveyFiles>>, 'read' | 'left'>;

export interface AskedTable {
  /** The first file with these columns. */
  readonly path: string;
  readonly columns: NonNullable<Survey['left'][number]['columns']>;
  /** Present if the file is skipped until the owner answers. */
  readonly question?: 'languages' | 'columns' | undefined;
}

export interface Questions {
  /** Those with a question first. */
  readonly tables: readonly AskedTable[];
  /** The files that are skipped because they lack the chosen columns. */
  readonly misfits: { readonly count: number; readonly paths: readonly string[] };
  /** Of all chats, those who are in most of them first. */
  readonly speakers: readonly string[];
  /** Whether some chat does not show its owner, or lacks the chosen speaker. */
  readonly isSpeakerUnsure: boolean;
  readonly hasMail: boolean;
}

export function questionsOf({ read, left }: Survey, hasUncheckedMail: boolean): Questions {
  const tables = [
    ...left.filter(({ question }) => question),
    ...read.filter(({ speakers }) => !speakers),
  ].flatMap(({ path, columns = [], ...file }): AskedTable[] =>
    columns.length > 1 || 'question' in file
      ? [{ path, columns, question: 'question' in file ? file.question : undefined }]
      : [],
  );
  const alike = Map.groupBy(tables, ({ columns }) => columns.map(({ name }) => name).join('\0'));
  const names = [
    ...read.flatMap(({ speakers }) => speakers?.names ?? []),
    ...left.flatMap(({ speakers }) => speakers ?? []),
  ];
  const byChats = [...Map.groupBy(names, (name) => name)].sort(
    ([, one], [, other]) => other.length - one.length,
  );
  const misfits = left.filter(({ code }) => code === 'no-field').map(({ path }) => path);
  return {
    misfits: { count: misfits.length, paths: misfits.slice(0, askedTablesMax) },
    tables: [...alike.values()].slice(0, askedTablesMax).flatMap((same) => same.slice(0, 1)),
    speakers: byChats.slice(0, askedSpeakersMax).map(([name]) => name),
    isSpeakerUnsure: left.some(({ speakers }) => speakers),
    hasMail:
      hasUncheckedMail ||
      read.some(({ format }) => format === 'mail') ||
      left.some(({ code }) => code === 'others-mail'),
  };
}
