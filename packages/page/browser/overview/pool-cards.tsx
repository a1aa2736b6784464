import { ColumnNames, Said, shortName } from '../facts.tsx';
import { PeerName } from '../peer-name.tsx';
import type { ViewProps } from '../view-props.ts';
import { Stats } from './stats.tsx';

/** The volunteers of a public run, by host. */
export function PoolsCard(props: ViewProps): preact.JSX.Element | null {
  const { texts, say, number, count } = props.words;
  const { pools, peers, run, status } = props.heard.picture;
  if (!pools) return null;
  const own = status?.phase === 'running' && status.pool;
  const sum = (key: 'volunteers' | 'queued' | 'mergedTokens' | 'mergedDeltas'): number =>
    pools.reduce((total, pool) => total + pool[key], 0);
  const work = (tokens: number): string => `${count(tokens)} ${texts.units[run.unit]}`;
  return (
    <article class="pools">
      <h2>{texts.pools.title}</h2>
      <Stats
        stats={[
          { name: texts.pools.online, value: number(sum('volunteers') + sum('queued')) },
          { name: texts.pools.queued, value: number(sum('queued')) },
          { name: texts.pools.merged, value: work(sum('mergedTokens')) },
          { name: texts.pools.deltas, value: number(sum('mergedDeltas')) },
        ]}
      />
      {pools.length > 0 && (
        <table>
          <ColumnNames
            names={[texts.pools.host, texts.pools.places, texts.pools.queued, texts.pools.merged]}
          />
          <tbody>
            {pools.map(({ host, places, volunteers, queued, mergedTokens }) => {
              const one = peers.find(({ peer }) => peer === host);
              return (
                <tr key={host}>
                  <th scope="row">{one ? <PeerName {...props} one={one} /> : shortName(host)}</th>
                  <td>
                    {places > 0 ? <bdi dir="ltr">{`${number(volunteers)} / ${number(places)}`}</bdi> : '–'}
                  </td>
                  <td>{number(queued)}</td>
                  <td>{work(mergedTokens)}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      )}
      {own && own.places < own.offered && (
        <p>{say(texts.pools.fewer, { places: number(own.places), offered: number(own.offered) })}</p>
      )}
      <p class="quiet">{pools.length > 0 ? texts.pools.reported : texts.pools.none}</p>
    </article>
  );
}

/** What this volunteer's work has added. */
export function VolunteerCard({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { texts, number, count } = words;
  const { status, run, isRunning } = heard.picture;
  if (!status?.volunteer) return null;
  const { volunteer } = status;
  const standing = volunteer.state === 'placed' ? (volunteer.isInvited ? 'invited' : 'anonymous') : 'queued';
  return (
    <article class="pools">
      <h2>{texts.pools.yours}</h2>
      <Stats
        stats={[
          { name: texts.pools.merged, value: `${count(volunteer.mergedTokens)} ${texts.units[run.unit]}` },
          { name: texts.pools.deltas, value: number(volunteer.mergedDeltas) },
          isRunning &&
            'host' in volunteer && {
              name: texts.pools.host,
              value: shortName(volunteer.host),
              detail: texts.pools[standing],
            },
        ]}
      />
      <p class="quiet">
        <Said text={texts.pools.prove} />
      </p>
    </article>
  );
}
