/** The review's repairs: whose replies, which mail and which columns are learned. */
import type { AskedTable, Reading, ReviewQuestions } from '@murmuration/run';
import { useState } from 'preact/hooks';
import { Choice, Field, Path, Select, submitting } from './controls.tsx';
import { shortened } from './reviewed-files.tsx';
import { useSession } from './session.ts';
import type { StepProps } from './step.tsx';

const kinds = ['detected', 'languages', 'pair', 'text'] as const;
type Kind = (typeof kinds)[number];

const noColumns = { field: null, promptField: null, answerField: null, languages: null };

function kindOf({ field, promptField, languages }: Reading, { columns, question }: AskedTable): Kind {
  const has = (wanted: string | null | undefined): boolean => columns.some(({ name }) => name === wanted);
  if (has(field)) return 'text';
  if (has(promptField)) return 'pair';
  if (question === 'languages' || (languages && Object.keys(languages).every(has))) return 'languages';
  return question ? 'pair' : 'detected';
}

/** What a table's form shows. */
interface Draft {
  readonly kind: Kind;
  readonly prompt: string;
  readonly answer: string;
  readonly field: string;
  readonly typed: ReadonlyMap<string, string>;
}

/** The edits that are not applied yet, by the paths of their tables. */
export type Drafts = Readonly<Record<string, Draft | undefined>>;

interface TableProps {
  readonly table: AskedTable;
  readonly name: string;
  readonly reading: Reading;
  readonly draft: Draft | undefined;
  onDraft(draft: Draft | undefined): void;
  onAnswer(change: Reading): void;
}

function Columns({ table, name, reading, draft, onDraft, onAnswer }: TableProps): preact.JSX.Element {
  const { questions: texts } = useSession().texts;
  const { columns, question } = table;
  const names = columns.map((column) => column.name);
  const [first = '', second = ''] = names;
  const known = (wanted: string | null | undefined): string | undefined =>
    names.find((each) => each === wanted);
  const [isOpen] = useState(Boolean(question));
  const shown = draft ?? {
    kind: kindOf(reading, table),
    prompt: known(reading.promptField) ?? first,
    answer: known(reading.answerField) ?? second,
    field: known(reading.field) ?? first,
    typed: new Map(Object.entries(reading.languages ?? {})),
  };
  const { kind, prompt, answer, field, typed } = shown;
  const revise = (part: Partial<Draft>): void => onDraft({ ...shown, ...part });
  const languages = names
    .map((each) => [each, typed.get(each)?.trim() ?? ''])
    .filter(([, language]) => language);
  const change: Reading | false = {
    detected: {},
    languages: languages.length > 1 && { languages: Object.fromEntries(languages) },
    pair: answer !== '' && prompt !== answer && { promptField: prompt, answerField: answer },
    text: { field },
  }[kind];
  function apply(): void {
    if (!change) return;
    onAnswer({ ...noColumns, ...change });
    onDraft(undefined);
  }
  const options = columns.map(({ name, example }) => [name, `${name}: ${example}`] as const);
  return (
    <details open={isOpen}>
      <summary>
        <Path path={name} />
      </summary>
      {question && <p class="finding notice">{texts.asks[question]}</p>}
      <form onSubmit={submitting(apply)}>
        <Select
          label={texts.kind}
          value={kind}
          options={kinds.map((each) => [each, texts.kinds[each]])}
          onChange={(chosen) => revise({ kind: chosen as Kind })}
        />
        {kind === 'languages' && <p class="quiet">{texts.languagesHow}</p>}
        {kind === 'languages' &&
          options.map(([column, label]) => (
            <Field
              key={column}
              label={label}
              value={typed.get(column)}
              maxLength={64}
              onInput={(language) => revise({ typed: new Map(typed).set(column, language) })}
            />
          ))}
        {kind === 'pair' && (
          <Select
            label={texts.prompt}
            value={prompt}
            options={options}
            onChange={(prompt) => revise({ prompt })}
          />
        )}
        {kind === 'pair' && (
          <Select
            label={texts.answer}
            value={answer}
            options={options}
            onChange={(answer) => revise({ answer })}
          />
        )}
        {kind === 'text' && (
          <Select
            label={texts.text}
            value={field}
            options={options}
            onChange={(field) => revise({ field })}
          />
        )}
        <div class="row">
          <button type="submit" disabled={!change}>
            {texts.apply}
          </button>
          {draft && (
            <button type="button" onClick={() => onDraft(undefined)}>
              {texts.discard}
            </button>
          )}
        </div>
      </form>
    </details>
  );
}

interface QuestionsProps extends Pick<StepProps, 'form' | 'edit'> {
  readonly questions: ReviewQuestions;
  readonly drafts: Drafts;
  onDrafts(drafts: Drafts): void;
}

/** A choice that applies to none of the files stays visible, so that it can be removed. */
export function Questions({
  questions: { tables, misfits, speakers, isSpeakerUnsure, hasMail, reading: reviewed },
  form,
  edit,
  drafts,
  onDrafts,
}: QuestionsProps): preact.JSX.Element | null {
  const {
    texts: { questions: texts },
    words: { say, number },
  } = useSession();
  const reading = { ...reviewed, ...form.reading };
  const onAnswer = (change: Reading): void => edit({ reading: { ...form.reading, ...change } });
  const own = reading.speaker?.split('\n') ?? [];
  const names = [...new Set([...speakers, ...own])];
  const tick = (name: string, isOn: boolean): void =>
    onAnswer({
      speaker: names.filter((each) => (each === name ? isOn : own.includes(each))).join('\n') || null,
    });
  const asksMail = hasMail || reading.sentMail === false;
  if (names.length + tables.length === 0 && !asksMail) return null;
  return (
    <article class="questions">
      <h3>{texts.title}</h3>
      {names.length > 0 && (
        <fieldset>
          <legend>{texts.speaker}</legend>
          <p class={isSpeakerUnsure ? 'finding notice' : 'quiet'}>
            {own.length > 0 ? texts.absent : isSpeakerUnsure ? texts.unknown : texts.known}
          </p>
          <ul class="entries">
            {names.map((name) => (
              <li key={name}>
                <Choice isOn={own.includes(name)} onChange={(isOn) => tick(name, isOn)}>
                  <bdi>{name}</bdi>
                </Choice>
              </li>
            ))}
          </ul>
        </fieldset>
      )}
      {asksMail && (
        <Choice
          isOn={reading.sentMail !== false}
          detail={texts.sentHow}
          onChange={(isOn) => onAnswer({ sentMail: isOn })}
        >
          {texts.sent}
        </Choice>
      )}
      {tables.length > 0 && <p class="quiet">{texts.tables}</p>}
      {misfits.count > 0 && (
        <div class="finding bad" role="status">
          {say(texts.misfits, { count: number(misfits.count) })}
          <ul>
            {misfits.paths.map((path) => (
              <li key={path}>
                <Path path={shortened(path, form.data)} />
              </li>
            ))}
          </ul>
        </div>
      )}
      {tables.map((table) => (
        <Columns
          key={table.path}
          table={table}
          name={shortened(table.path, form.data)}
          reading={reading}
          draft={drafts[table.path]}
          onDraft={(draft) => onDrafts({ ...drafts, [table.path]: draft })}
          onAnswer={onAnswer}
        />
      ))}
    </article>
  );
}
