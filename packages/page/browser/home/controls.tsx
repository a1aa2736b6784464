import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Activity } from '../../src/home/requests.ts';
import { useSession } from './session.ts';

/** Control characters could make one file's name look like another's. */
export const Path = ({ path }: { readonly path: string }): preact.JSX.Element => (
  <bdi dir="ltr">{path.replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, '\ufffd')}</bdi>
);

/** The library's messages are not translated. */
export const English = ({ text }: { readonly text: string }): preact.JSX.Element => (
  <bdi lang="en" dir="ltr">
    {text}
  </bdi>
);

export function ProblemNote({
  problem,
}: {
  readonly problem: { readonly code?: string; readonly message: string } | undefined;
}): preact.JSX.Element | null {
  const { problems } = useSession().texts;
  if (!problem) return null;
  return (
    <div class="finding bad" role="alert">
      <p>{problems[problem.code as keyof typeof problems] ?? problems.other}</p>
      <p class="detail">
        <English text={problem.message} />
      </p>
    </div>
  );
}

export function ActivityBar({ kind, share, totalBytes }: Activity): preact.JSX.Element {
  const {
    texts,
    words: { say, bytes },
  } = useSession();
  const label = texts.activities[kind];
  return (
    <div class="activity">
      <span role="status">{label}</span>{' '}
      {totalBytes && say(texts.of, { part: bytes((share ?? 0) * totalBytes), whole: bytes(totalBytes) })}
      <progress key={kind} value={share} aria-label={label} />
    </div>
  );
}

/** Takes the focus, so that keyboards and screen readers begin at a new screen's top. */
export function ScreenTitle({ children }: { readonly children: ComponentChildren }): preact.JSX.Element {
  const title = useRef<HTMLHeadingElement>(null);
  useEffect(() => title.current?.focus(), []);
  return (
    <h2 class="screen" ref={title} tabIndex={-1}>
      {children}
    </h2>
  );
}

interface ChoiceProps {
  /** Makes it a radio button. */
  readonly group?: string;
  readonly isOn: boolean;
  readonly isDisabled?: boolean;
  readonly detail?: ComponentChildren;
  readonly children: ComponentChildren;
  onChange(isOn: boolean): void;
}

export function Choice({
  group,
  isOn,
  isDisabled,
  detail,
  children,
  onChange,
}: ChoiceProps): preact.JSX.Element {
  const shared = { checked: isOn, disabled: isDisabled, onChange: () => onChange(!isOn) };
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: both branches are inputs
    <label class="option">
      {group ? <input type="radio" name={group} {...shared} /> : <input type="checkbox" {...shared} />}
      <span>{children}</span>
      {detail && <span class="quiet">{detail}</span>}
    </label>
  );
}

interface FieldProps {
  readonly label: string;
  readonly value: string | undefined;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly maxLength?: number;
  onInput(value: string): void;
}

/** Without spell checking, for which some browsers upload the text. */
export const Field = ({ label, value = '', onInput, ...rest }: FieldProps): preact.JSX.Element => (
  <label>
    {label}
    <input
      {...rest}
      value={value}
      dir="auto"
      spellcheck={false}
      autocomplete="off"
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  </label>
);

interface SelectProps {
  readonly label: string;
  readonly value: string;
  readonly options: readonly (readonly [value: string, text: string])[];
  onChange(value: string): void;
}

export const Select = ({ label, value, options, onChange }: SelectProps): preact.JSX.Element => (
  <label>
    {label}
    <select value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      {options.map(([each, text]) => (
        <option key={each} value={each}>
          {text}
        </option>
      ))}
    </select>
  </label>
);

export const submitting =
  (submit: () => void) =>
  (event: Event): void => {
    event.preventDefault();
    submit();
  };
