/** The owner's side of the review: files, findings and passages. */
import type { ReviewedFile, StartReview } from '@murmuration/run';
import { useMemo, useState } from 'preact/hooks';
import { Choice, English, Field, Path } from './controls.tsx';
import { useSession } from './session.ts';
import type { StepProps } from './step.tsx';
import type { HomeTexts } from './texts/en.ts';

const pageSize = 100;

const reasons: Partial<Record<NonNullable<ReviewedFile['code']>, keyof HomeTexts['reasons']>> = {
  hidden: 'hidden',
  'account-data': 'account',
  excluded: 'ignored',
  'ignore-file': 'ignored',
  ignored: 'ignored',
  duplicate: 'copy',
  private: 'private',
  trash: 'private',
  'not-prose': 'noText',
  'no-text': 'noText',
};

type Props = Pick<StepProps, 'form' | 'edit'> & { readonly review: StartReview };

const isSkipped = ({ bytes, reason }: ReviewedFile): boolean => bytes === undefined && reason !== undefined;

/** Without the folders that all chosen paths are in. */
export function shortened(path: string, [first = '', ...others]: readonly string[]): string {
  const above = first.replace(/[^\\/]*$/, '');
  return [path, ...others].every((each) => each.startsWith(above)) ? path.slice(above.length) : path;
}

function FileNote({ file }: { readonly file: ReviewedFile }): preact.JSX.Element {
  const { texts, words } = useSession();
  const { bytes, reason, code, speaker } = file;
  const known = code && reasons[code];
  const size = bytes === undefined ? texts.review.unchecked : words.bytes(bytes);
  return (
    <>
      {isSkipped(file) ? <span class="badge">{texts.review.skipped}</span> : size}{' '}
      {speaker && `· ${words.say(texts.review.speaker, { name: speaker })} `}
      {reason && !isSkipped(file) && <span class="badge">{texts.review.partly}</span>}{' '}
      {known
        ? texts.reasons[known]
        : reason && <English text={isSkipped(file) ? reason : reason.replace(/^only its /, '')} />}
    </>
  );
}

export function FileList({
  review: { files, moved },
  form: { data, exclude },
  edit,
}: Props): preact.JSX.Element {
  const {
    texts,
    words: { say, number },
  } = useSession();
  const [{ filter, page }, look] = useState({ filter: '', page: 0 });
  const unticked = useMemo(() => new Set(exclude), [exclude]);
  const matches = useMemo(() => {
    const wanted = filter.normalize().toLowerCase();
    return wanted
      ? files.filter(({ path }) => shortened(path, data).normalize().toLowerCase().includes(wanted))
      : files;
  }, [files, filter, data]);
  const read = useMemo(
    () => files.filter((file) => !isSkipped(file) && !unticked.has(file.path)).length,
    [files, unticked],
  );

  /** A copy would be read in place of an unticked file. */
  function tick(chosen: readonly ReviewedFile[], isOn: boolean): void {
    const originals = new Set(chosen.map(({ path, copyOf }) => copyOf ?? path));
    const paths = new Set(
      files.filter(({ path, copyOf }) => originals.has(copyOf ?? path)).map(({ path }) => path),
    );
    edit({ exclude: [...exclude.filter((path) => !paths.has(path)), ...(isOn ? [] : paths)] });
  }

  const pages = Math.ceil(matches.length / pageSize);
  const turn = (by: number): void => look({ filter, page: (page + by + pages) % pages });
  return (
    <article>
      <div class="title">
        <h3>{texts.review.files}</h3>
        <span class="quiet">
          {say(texts.review.counts, { read: number(read), skipped: number(files.length - read) })}
        </span>
      </div>
      <p class="quiet">{texts.review.filesHow}</p>
      {moved[0] && (
        <p class="finding notice">
          {say(texts.review.moved, { count: number(moved.length) })} <Path path={moved[0]} />
        </p>
      )}
      {files.length > 8 && (
        <Field label={texts.files.filter} value={filter} onInput={(filter) => look({ filter, page: 0 })} />
      )}
      {filter && (
        <Choice
          isOn={matches.some(({ path }) => !unticked.has(path))}
          onChange={(isOn) => tick(matches, isOn)}
        >
          <strong>{say(texts.review.matches, { count: number(matches.length) })}</strong>
        </Choice>
      )}
      <ul class="entries" key={page}>
        {matches.slice(page * pageSize, (page + 1) * pageSize).map((file) => (
          <li key={file.path} class={unticked.has(file.path) || isSkipped(file) ? 'out' : undefined}>
            <Choice
              isOn={!unticked.has(file.path)}
              onChange={(isOn) => tick([file], isOn)}
              detail={unticked.has(file.path) ? texts.review.unticked : <FileNote file={file} />}
            >
              <Path path={shortened(file.path, data)} />
            </Choice>
            {file.code === 'closed-zip' && (
              <button type="button" onClick={() => edit({ data: [...new Set([...data, file.path])] })}>
                {texts.review.open}
              </button>
            )}
          </li>
        ))}
      </ul>
      {pages > 1 && (
        <div class="row">
          <button type="button" onClick={() => turn(-1)}>
            {texts.review.previous}
          </button>
          <button type="button" onClick={() => turn(1)}>
            {texts.review.next}
          </button>
          <span role="status">{say(texts.of, { part: number(page + 1), whole: number(pages) })}</span>
        </div>
      )}
    </article>
  );
}

export function Findings({ review, form: { data } }: Props): preact.JSX.Element {
  const {
    texts: { findings: texts, ...others },
    words: { say, number },
  } = useSession();
  const { findings = [], findingCounts, uncheckedFiles } = review;
  const translated = (text: string): string => texts.terms[text as keyof typeof texts.terms] ?? text;
  function list(kind: 'leftOut' | 'flagged'): preact.JSX.Element | false {
    const listed = findings.filter(({ isLeftOut }) => isLeftOut === (kind === 'leftOut'));
    const count = findingCounts?.[kind] ?? 0;
    return (
      count > 0 && (
        <details open={count <= 5} class={`finding ${kind === 'leftOut' ? 'good' : 'notice'}`}>
          <summary>{say(texts[kind], { count: number(count) })}</summary>
          <ul>
            {listed.map(({ path, what, where }, at) => (
              <li key={at}>
                <bdi>{translated(what)}</bdi> · <Path path={shortened(path, data)} /> ·{' '}
                <bdi>{where.replace(/^\D+?(?= \d|$)/, translated)}</bdi>
              </li>
            ))}
          </ul>
          {count > listed.length && say(others.of, { part: number(listed.length), whole: number(count) })}
        </details>
      )
    );
  }
  return (
    <article>
      <h3>{texts.title}</h3>
      {list('leftOut')}
      {list('flagged')}
      {Boolean(uncheckedFiles) && (
        <p class="finding notice">{say(texts.unchecked, { count: number(uncheckedFiles ?? 0) })}</p>
      )}
      <p class="quiet">
        {findings.length === 0 && texts.none} {texts.limit}
      </p>
    </article>
  );
}

export function Passages({ review, form: { data, exclude } }: Props): preact.JSX.Element {
  return (
    <article>
      <h3>{useSession().texts.review.passages}</h3>
      {review.passages
        .filter(({ path }) => !exclude.includes(path))
        .map(({ path, text }, at) => (
          <figure key={at}>
            <blockquote dir="auto">{text}</blockquote>
            <figcaption class="quiet">
              <Path path={shortened(path, data)} />
            </figcaption>
          </figure>
        ))}
    </article>
  );
}
