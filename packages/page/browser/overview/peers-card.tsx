import { lacksQuorum } from '../absence.ts';
import { inOrder, PeerName, stateInWords } from '../peer-name.tsx';
import type { ViewProps } from '../view-props.ts';
import { colorOf, Flock } from './flock.tsx';

/** The Peers tab lists the others. */
const listedMax = 4;

/** Who trains, and how much each peer weighs in the model. */
export function PeersCard(props: ViewProps): preact.JSX.Element {
  const { texts, say, number, share, rate, bytes } = props.words;
  const { picture, problem } = props.heard;
  const { run, round, deltas } = picture;
  const peers = inOrder(picture.peers, picture.peer);
  const training = peers.filter(({ state }) => state === 'training').length;
  const online = peers.filter(({ state }) => state !== 'offline').length;
  const isApart = picture.status !== undefined && lacksQuorum(picture.status);
  const deltaBytes = deltas.reduce((sum, delta) => sum + (delta.bytes ?? 0), 0);
  return (
    <article class="participants">
      <div class="title">
        <h2>{run.hasPools ? texts.pools.members : texts.parts.peers}</h2>
        <span class="quiet">
          {say(training > 0 ? texts.now.peersTraining : texts.now.peersOnline, {
            count: number(training || online),
            peers: number(peers.length),
          })}
        </span>
      </div>
      <Flock peers={peers} round={round} deltas={training > 0 && !problem && !isApart ? deltas : []} />
      {deltas.length > 0 && (
        <p class="quiet exchanged">
          {say(texts.now.deltas, {
            round: number(round),
            count: deltas.length,
            number: number(deltas.length),
          })}
          {deltaBytes > 0 && ` · ${bytes(deltaBytes)}`}
        </p>
      )}
      <ul>
        {peers.slice(0, listedMax).map((one, index) => (
          <li key={one.peer} style={{ '--peer': colorOf(index) }}>
            <PeerName {...props} one={one} />
            <strong>
              <span class="hidden">{texts.peers.weight}: </span>
              {share(one.weight)}
            </strong>
            <span class="bar" style={{ '--share': one.weight }} />
            <span class="quiet">
              {stateInWords(one, props)}
              {one.tokensPerSecond ? ` · ${rate(one.tokensPerSecond, run.unit)}` : ''}
            </span>
            <span class="quiet" aria-hidden="true">
              {texts.now.weight}
            </span>
          </li>
        ))}
      </ul>
      {peers.length > listedMax && (
        <a href={`${/^#[^/]*(\/run\/[^/]+)?/.exec(location.hash)?.[0] || '#'}/peers`}>
          {say(texts.peers.all, { count: peers.length })}
        </a>
      )}
    </article>
  );
}
