import { ColumnNames, shortName } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import type { Words } from '../words.ts';

type Evaluated = NonNullable<ViewProps['heard']['picture']['evaluations']>;
type Result = NonNullable<Evaluated['newest']>['results'][number];
type Release = Evaluated['releases'][number];

const millionths = 1_000_000;

/** Bits per byte of texts; of questions and prompts a share. */
const numberOf = (kind: Result['kind'], value: number, { decimal, share }: Words): string =>
  kind === 'text' ? decimal(value / millionths) : share(value / millionths);

function limitInWords({ kind, limit }: Result, words: Words): string {
  const { texts, say } = words;
  if (!limit) return '';
  return 'atMost' in limit
    ? say(texts.evaluations.atMost, { value: numberOf(kind, limit.atMost, words) })
    : say(texts.evaluations.atLeast, { value: numberOf(kind, limit.atLeast, words) });
}

function Results({ results, words }: { readonly results: readonly Result[]; readonly words: Words }) {
  const { texts, say } = words;
  return (
    <table>
      <ColumnNames names={[texts.evaluations.set, texts.evaluations.result, texts.evaluations.limit]} />
      <tbody>
        {results.map((result) => (
          <tr key={result.name} class={result.isBeyond ? 'bad' : undefined}>
            <th scope="row">
              <bdi>{result.name}</bdi>
            </th>
            <td>
              {say(texts.evaluations[result.kind], { value: numberOf(result.kind, result.value, words) })}
            </td>
            <td>{limitInWords(result, words)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** What founders say of a release, each in its own words. */
function Signers({ release, words }: { readonly release: Release; readonly words: Words }) {
  const { texts, say } = words;
  const said = release.signers.flatMap(({ founder, reviewed, note }) =>
    [
      ...(reviewed ? [{ forms: texts.evaluations.reviewed, text: reviewed }] : []),
      ...(note ? [{ forms: texts.evaluations.note, text: note }] : []),
    ].map(({ forms, text }) => say(forms, { founder: shortName(founder), text })),
  );
  return said.length > 0 ? (
    <ul>
      {said.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  ) : null;
}

/** What members found on the run's evaluation sets, and what founders released. */
export function Evaluations({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { evaluations } = heard.picture;
  if (!evaluations) return null;
  const { texts, say, number } = words;
  const { newest, every, releases } = evaluations;
  const release = releases.find(({ isValid }) => isValid);
  return (
    <section aria-label={texts.evaluations.title}>
      <h2>{texts.evaluations.title}</h2>
      <p>
        {newest
          ? say(texts.evaluations.after, { round: number(newest.round) })
          : say(texts.evaluations.none, { every: number(every) })}
      </p>
      {newest && <Results results={newest.results} words={words} />}
      <p>
        {release
          ? say(texts.evaluations.release, {
              round: number(release.round),
              founders: release.signers.map(({ founder }) => shortName(founder)).join(', '),
            })
          : texts.evaluations.noRelease}
      </p>
      {release && <Signers release={release} words={words} />}
      {release && release.round !== newest?.round && <Results results={release.results} words={words} />}
    </section>
  );
}
