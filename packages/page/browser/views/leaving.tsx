import type { PolicyReport, SentSums } from '@murmuration/run';
import { asWord, ColumnNames, CommandHint } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { useReport } from './use-report.ts';

/** What the folder's policy says, one rule a line, as a terminal would have it. */
type Policy = Pick<PolicyReport, 'path'> & { readonly rules: readonly string[] };

function Sent({ sums, words }: Pick<ViewProps, 'words'> & { readonly sums: SentSums }): preact.JSX.Element {
  const { texts, say, time, bytes, count } = words;
  const { leaving } = texts;
  const { notedSince, kinds } = sums;
  return (
    <table class="leaving">
      <caption>
        {typeof notedSince === 'number' ? say(leaving.since, { time: time(notedSince) }) : leaving.title}
      </caption>
      <ColumnNames names={[texts.peers.protocol, leaving.times, texts.peers.sent, leaving.to]} />
      <tbody>
        {kinds.map((sum) => (
          <tr key={sum.kind}>
            <th scope="row" lang="en" dir="ltr">
              {sum.kind} <span class="quiet more">{words.remark(sum.what)}</span>
            </th>
            <td>{count(sum.times)}</td>
            <td>{bytes(sum.bytes)}</td>
            <td>{sum.to === 'all' ? leaving.all : count(sum.to)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** What has left the peer, and what it may do. */
export function Leaving(props: ViewProps): preact.JSX.Element {
  const { words, heard } = props;
  const { leaving } = words.texts;
  const [sums] = useReport<SentSums>(props, 'sent');
  const [policy] = useReport<Policy>(props, 'policy');
  const on = `--store ${asWord(heard.picture.store ?? '')}`;
  return (
    <>
      {policy && (
        <article>
          <h2>{leaving.policy}</h2>
          {policy.rules.length === 0 && <p>{leaving.free}</p>}
          <ul lang="en" dir="ltr">
            {policy.rules.map((rule) => (
              <li key={rule}>{rule}</li>
            ))}
          </ul>
          <CommandHint text={`murmur policy ${on}`} words={words} />
        </article>
      )}
      {sums && sums.kinds.length > 0 && (
        <>
          <Sent sums={sums} words={words} />
          <CommandHint text={`murmur sent ${on}`} words={words} />
        </>
      )}
    </>
  );
}
