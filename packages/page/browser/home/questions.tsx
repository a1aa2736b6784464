/** The review's repairs: whose replies, which mail and which columns are learned. */
import type { AskedTable, Reading, ReviewQuestions } from '@murmuration/run/internal';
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

interface TableProps {
  readonly table: AskedTable;
  readonly name: string;
  readonly reading: Reading;
  onAnswer(change: Reading): void;
}

function Columns({ table, name, reading, onAnswer }: TableProps): preact.JSX.Element {
  const { questions: texts } = useSession().texts;
  const { columns, question } = table;
  const names = columns.map((column) => column.name);
  const [first = '', second = ''] = names;
  const known = (wanted: string | null | undefined): string | undefined =>
    names.find((each) => each === wanted);
  const [isOpen] = useState(Boolean(question));
  const [kind, choose] = useState(() => kindOf(reading, table));
  const [prompt, namePrompt] = useState(known(reading.promptField) ?? first);
  const [answer, nameAnswer] = useState(known(reading.answerField) ?? second);
  const [field, nameField] = useState(known(reading.field) ?? first);
  const [typed, type] = useState(new Map(Object.entries(reading.languages ?? {})));
  const languages = names
    .map((each) => [each, typed.get(each)?.trim() ?? ''])
    .filter(([, language]) => language);
  const change: Reading | false = {
    detected: {},
    languages: languages.length > 1 && { languages: Object.fromEntries(languages) },
    pair: answer !== '' && prompt !== answer && { promptField: prompt, answerField: answer },
    text: { field },
  }[kind];
  const options = columns.map(({ name, example }) => [name, `${name}: ${example}`] as const);
  return (
    <details open={isOpen}>
      <summary>
        <Path path={name} />
      </summary>
      {question && <p class="finding notice">{texts.asks[question]}</p>}
      <form onSubmit={submitting(() => change && onAnswer({ ...noColumns, ...change }))}>
        <Select
          label={texts.kind}
          value={kind}
          options={kinds.map((each) => [each, texts.kinds[each]])}
          onChange={(chosen) => choose(chosen as Kind)}
        />
        {kind === 'languages' && <p class="quiet">{texts.languagesHow}</p>}
        {kind === 'languages' &&
          options.map(([column, label]) => (
            <Field
              key={column}
              label={label}
              value={typed.get(column)}
              maxLength={64}
              onInput={(language) => type(new Map(typed).set(column, language))}
            />
          ))}
        {kind === 'pair' && (
          <Select label={texts.prompt} value={prompt} options={options} onChange={namePrompt} />
        )}
        {kind === 'pair' && (
          <Select label={texts.answer} value={answer} options={options} onChange={nameAnswer} />
        )}
        {kind === 'text' && (
          <Select label={texts.text} value={field} options={options} onChange={nameField} />
        )}
        <button type="submit" disabled={!change}>
          {texts.apply}
        </button>
      </form>
    </details>
  );
}

/** A choice that applies to none of the files stays visible, so that it can be removed. */
export function Questions({
  questions: { tables, speakers, isSpeakerUnsure, hasMail, reading: reviewed },
  form,
  edit,
}: Pick<StepProps, 'form' | 'edit'> & { readonly questions: ReviewQuestions }): preact.JSX.Element | null {
  const { questions: texts } = useSession().texts;
  const reading = { ...reviewed, ...form.reading };
  const onAnswer = (change: Reading): void => edit({ reading: { ...form.reading, ...change } });
  const own = reading.speaker?.split('\n') ?? [];
  const names = [...new Set([...speakers, ...own])];
  const tick = (name: string, isOn: boolean): void =>
    onAnswer({
      speaker: names.filter((each) => (each === name ? isOn : own.includes(each))).join('\n') || null,
    });
  const asksMail = hasMail || Boolean(reading.sentMail);
  if (names.length + tables.length === 0 && !asksMail) return null;
  return (
    <article class="questions">
      <h3>{texts.title}</h3>
      {names.length > 0 && (
        <fieldset>
          <legend>{texts.speaker}</legend>
          <p class={isSpeakerUnsure ? 'finding notice' : 'quiet'}>
            {own.length > 0 ? texts.absent : isSpeakerUnsure ? texts.guessed : texts.known}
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
          isOn={Boolean(reading.sentMail)}
          detail={texts.sentHow}
          onChange={(isOn) => onAnswer({ sentMail: isOn || null })}
        >
          {texts.sent}
        </Choice>
      )}
      {tables.length > 0 && <p class="quiet">{texts.tables}</p>}
      {tables.map((table) => (
        <Columns
          key={table.path}
          table={table}
          name={shortened(table.path, form.data)}
          reading={reading}
          onAnswer={onAnswer}
        />
      ))}
    </article>
  );
}
