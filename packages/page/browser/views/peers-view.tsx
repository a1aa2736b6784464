import type { MetPeer } from '@murmuration/run';
import { useState } from 'preact/hooks';
import { ColumnNames } from '../facts.tsx';
import { inOrder, PeerName, type ShownPeer, stateInWords } from '../peer-name.tsx';
import type { ViewProps } from '../view-props.ts';
import type { Words } from '../words.ts';

type Shown = ShownPeer & { readonly met?: MetPeer };

/** How the two came together, for whoever looks why others do not. */
function dialInWords({ met }: Shown, { texts }: Words): string | undefined {
  if (!met?.isConnected || met.isInbound === undefined) return undefined;
  return met.isInbound ? texts.peers.dialledUs : texts.peers.dialled;
}

function lineInWords({ met }: Shown, { texts, say, time }: Words): string {
  if (!met) return texts.peers.unmet;
  if (!met.isConnected) return say(texts.peers.gone, { since: time(met.sinceMs) });
  return [
    say(texts.peers.connected, { since: time(met.sinceMs) }),
    ...(met.roundTripMs === undefined
      ? []
      : [say(texts.peers.roundTrip, { ms: Math.round(met.roundTripMs) })]),
  ].join(' · ');
}

/** What protocols are for, by a part of their names. */
const purposes = [
  ['/blob', 'blob'],
  ['/ledger', 'ledger'],
  ['meshsub', 'gossip'],
  ['kad', 'dht'],
] as const;

const protocolOf = (name: string): keyof Words['texts']['protocols'] =>
  purposes.find(([part]) => name.includes(part))?.[1] ?? 'rest';

function Traffic({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { traffic } = heard.picture.status ?? {};
  const { texts, bytes } = words;
  if (!traffic) return null;
  const sums = new Map<ReturnType<typeof protocolOf>, { sent: number; received: number }>();
  for (const [name, { sent, received }] of Object.entries(traffic.byProtocol)) {
    const sum = sums.get(protocolOf(name)) ?? { sent: 0, received: 0 };
    sums.set(protocolOf(name), { sent: sum.sent + sent, received: sum.received + received });
  }
  return (
    <table>
      <caption>{texts.peers.traffic}</caption>
      <ColumnNames names={[texts.peers.protocol, texts.peers.sent, texts.peers.received]} />
      <tbody>
        {[...sums]
          .sort(([, a], [, b]) => b.sent + b.received - a.sent - a.received)
          .map(([name, { sent, received }]) => (
            <tr key={name}>
              <th scope="row">{texts.protocols[name]}</th>
              <td>{bytes(sent)}</td>
              <td>{bytes(received)}</td>
            </tr>
          ))}
      </tbody>
    </table>
  );
}

/** So many are shown before somebody wants to see all. */
const rowsMax = 12;

function PeerRows({ one, props }: { readonly one: Shown; readonly props: ViewProps }): preact.JSX.Element {
  const { texts, share, number, rate } = props.words;
  const { run, peer: self, store, isRunning } = props.heard.picture;
  const isSelf = one.peer === self;
  const role = one.isMember ? texts.peers.member : texts.peers.guest;
  const last = one.round === 0 ? '–' : number(one.round);
  const line = store && isRunning && !isSelf ? lineInWords(one, props.words) : undefined;
  const dial = line && dialInWords(one, props.words);
  return (
    <tbody>
      <tr>
        <th scope="row">
          <PeerName {...props} one={one} />
        </th>
        <td>{share(one.weight)}</td>
        <td class="more">{share(one.share)}</td>
        <td>{one.tokensPerSecond === undefined ? '–' : rate(one.tokensPerSecond, run.unit)}</td>
        <td class="more">{last}</td>
      </tr>
      <tr>
        <td colSpan={5} class="quiet">
          <span class="less">
            {texts.peers.last} {last} ·{' '}
          </span>
          {[stateInWords(one, props), role, ...(line ? [line] : [])].join(' · ')}
          {dial && <span class="more"> · {dial}</span>}
        </td>
      </tr>
    </tbody>
  );
}

export function PeersView(props: ViewProps): preact.JSX.Element {
  const { heard, words } = props;
  const { texts, say } = words;
  const peers = inOrder(heard.picture.peers, heard.picture.peer);
  const [isWhole, showAll] = useState(false);
  const hidden = isWhole ? 0 : Math.max(0, peers.length - rowsMax);
  return (
    <section aria-label={texts.parts.peers}>
      <table class="peers">
        <caption>{texts.peers.caption}</caption>
        <thead>
          <tr>
            <th scope="col">{texts.peers.peer}</th>
            <th scope="col">{texts.peers.weight}</th>
            <th scope="col" class="more">
              {texts.peers.share}
            </th>
            <th scope="col">{texts.peers.speed}</th>
            <th scope="col" class="more">
              {texts.peers.last}
            </th>
          </tr>
        </thead>
        {peers.slice(0, peers.length - hidden).map((one) => (
          <PeerRows key={one.peer} one={one} props={props} />
        ))}
      </table>
      {peers.length > rowsMax && (
        <button type="button" aria-expanded={isWhole} onClick={() => showAll(!isWhole)}>
          {isWhole ? texts.peers.fewer : say(texts.peers.all, { count: peers.length })}
        </button>
      )}
      <Traffic {...props} />
    </section>
  );
}
