import { ColumnNames, shortName } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Stats } from './stats.tsx';

type Edition = NonNullable<ViewProps['heard']['picture']['edition']>;
type EditionProps = ViewProps & { readonly edition: Edition };

/** Those beyond are counted. */
const keepersNamedMax = 3;

/** One segment for the trunk and one for each part, as wide as its parameters; those that this peer trains with are filled. */
function Sizes({ edition: { sizes, parts }, heard, words }: EditionProps): preact.JSX.Element {
  return (
    <div class="sizes" aria-hidden="true">
      <span class="held trunk" style={{ flexGrow: sizes.trunk.parameters }}>
        {words.texts.edition.trunk}
      </span>
      {parts.map(({ runId, name }) => (
        <span
          key={runId}
          class={runId === heard.picture.run.id ? 'held' : ''}
          style={{ flexGrow: sizes.part.parameters }}
          title={name}
        >
          {name}
        </span>
      ))}
    </div>
  );
}

function Keepers({
  part,
  words,
}: Pick<ViewProps, 'words'> & { readonly part: Edition['parts'][number] }): preact.JSX.Element {
  const { texts, number } = words;
  const { isHere, keepers } = part;
  if (!isHere && keepers.length === 0) return <span class="quiet">{texts.edition.nobody}</span>;
  return (
    <span class="keepers">
      {isHere && <span class="badge">{texts.peers.you}</span>}
      {keepers.slice(0, keepersNamedMax).map(({ peer, nickname }) => (
        <span key={peer} class="peer-name" title={peer}>
          {nickname && <bdi>{nickname}</bdi>} <span class="id quiet">{shortName(peer)}</span>
        </span>
      ))}
      {keepers.length > keepersNamedMax && (
        <span class="quiet">+{number(keepers.length - keepersNamedMax)}</span>
      )}
    </span>
  );
}

/** The model that this run is a part of: every offered part, and the whole against what this peer holds. */
export function EditionCard(props: EditionProps): preact.JSX.Element {
  const { edition, heard, words } = props;
  const { texts, say, count, bytes, number, decimal } = words;
  const { sizes, parts } = edition;
  const { run } = heard.picture;
  const sizeOf = (size: Edition['sizes']['whole']): string =>
    `${say(texts.now.parameters, { parameters: count(size.parameters) })} · ${bytes(size.bytes)}`;
  return (
    <article class="edition">
      <div class="title">
        <h2>{say(texts.edition.title, { model: edition.name })}</h2>
        <span class="id quiet" title={edition.edition}>
          {shortName(edition.edition)}
        </span>
      </div>
      <Stats
        stats={[
          { name: texts.edition.whole, value: sizeOf(sizes.whole) },
          { name: texts.edition.path, value: sizeOf(sizes.path) },
        ]}
      />
      <Sizes {...props} />
      {parts.length > 0 && (
        <div class="errors">
          <table>
            <ColumnNames
              names={[
                texts.edition.part,
                texts.edition.size,
                texts.learning.round,
                texts.edition.loss,
                texts.edition.keepers,
              ]}
            />
            <tbody>
              {parts.map((part) => (
                <tr key={part.runId}>
                  <th scope="row" class="nickname">
                    {part.name}
                  </th>
                  <td>{count(sizes.part.parameters)}</td>
                  <td>{number(part.round)}</td>
                  <td>{part.bitsPerByte === undefined ? '–' : decimal(part.bitsPerByte)}</td>
                  <td>
                    <Keepers part={part} words={words} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {parts.length > 0 && <p class="quiet">{texts.edition.lossNote}</p>}
      {parts.every(({ runId }) => runId !== run.id) && (
        <p class="quiet">{say(texts.edition.notOffered, { part: run.name })}</p>
      )}
    </article>
  );
}
