/** The peers as a picture, with the deltas of the newest round on their way from their authors to the others. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ShownPeer } from '../peer-name.tsx';
import { colors } from '../views/learning-curves.ts';

interface FlockProps {
  readonly peers: readonly ShownPeer[];
  readonly round: number;
  readonly deltas: readonly { readonly author: string }[];
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** So many peers stand on a ring, with names and links; more fill a disc. */
const ringMax = 8;
/** Each moving dot costs the browser time in every frame. */
const flightsMax = 24;
/** As long as the animation in overview.css: faster rounds do not interrupt it. */
const flightMs = 4_000;
const labelMax = 14;

export const colorOf = (index: number): string => `var(${colors[index % colors.length]})`;

function placeOf(index: number, count: number): Point {
  if (count === 1) return { x: 0, y: 0 };
  if (count === 2) return { x: index === 0 ? -70 : 70, y: 0 };
  const isRing = count <= ringMax;
  const angle = isRing ? 2 * Math.PI * (index / count - 0.25) : index * Math.PI * (3 - Math.sqrt(5));
  const reach = isRing ? 1 : 1.3 * Math.sqrt(index / count);
  return { x: 100 * reach * Math.cos(angle), y: 56 * reach * Math.sin(angle) + (count === 3 ? 12 : 0) };
}

/** Pairs of indices: from each author to as many others as there are dots for, spread over the picture. */
function flightsOf(
  authors: readonly number[],
  present: readonly number[],
): readonly (readonly [number, number])[] {
  const step = Math.ceil(authors.length / flightsMax);
  const shown = authors.filter((_, index) => index % step === 0);
  const each = Math.floor(flightsMax / shown.length);
  return shown.flatMap((from, turn) => {
    const others = present.filter((to) => to !== from);
    const first = (7 * turn) % others.length;
    return [...others.slice(first), ...others.slice(0, first)]
      .slice(0, each)
      .map((to) => [from, to] as const);
  });
}

/** Follows `round`, but changes at most once in a flight. */
function useFlownRound(round: number): number {
  const [flown, fly] = useState(round);
  const sinceMs = useRef(performance.now());
  useEffect(() => {
    if (round === flown) return;
    const timer = setTimeout(
      () => {
        sinceMs.current = performance.now();
        fly(round);
      },
      sinceMs.current + flightMs - performance.now(),
    );
    return () => clearTimeout(timer);
  }, [round, flown]);
  return flown;
}

function labelOf({ nickname, peer }: ShownPeer): string {
  const letters = [...new Intl.Segmenter().segment(nickname ?? `…${peer.slice(-8)}`)];
  const kept = letters.slice(0, labelMax).map(({ segment }) => segment);
  return `${kept.join('')}${letters.length > labelMax ? '…' : ''}`;
}

export function Flock({ peers, round, deltas }: FlockProps): preact.JSX.Element {
  const flown = useFlownRound(round);
  const isRing = peers.length <= ringMax;
  const places = peers.map((_, index) => placeOf(index, peers.length));
  const indicesOf = (is: (one: ShownPeer) => boolean): number[] =>
    peers.flatMap((one, index) => (is(one) ? [index] : []));
  const present = indicesOf(({ state }) => state !== 'offline');
  const authors = new Set(deltas.map(({ author }) => author));
  const flights = flightsOf(
    indicesOf(({ peer }) => authors.has(peer)),
    present,
  );
  const links = isRing ? present.flatMap((a, at) => present.slice(at + 1).map((b) => [a, b] as const)) : [];
  const at = (index: number): Point => places[index] as Point;
  const radiusOf = ({ weight }: ShownPeer): number => (isRing ? 6 : 1.5) + 16 * Math.sqrt(weight);
  return (
    <svg class="flock" viewBox="-150 -88 300 176" aria-hidden="true">
      {links.map(([a, b]) => (
        <line key={`${a} ${b}`} x1={at(a).x} y1={at(a).y} x2={at(b).x} y2={at(b).y} />
      ))}
      <g key={flown}>
        {flights.map(([from, to]) => (
          <circle
            key={`${from} ${to}`}
            class="delta"
            r={3.5}
            style={{
              fill: colorOf(from),
              '--from': `${at(from).x}px ${at(from).y}px`,
              '--to': `${at(to).x}px ${at(to).y}px`,
              '--between': `${(2 * at(from).x + at(to).x) / 3}px ${(2 * at(from).y + at(to).y) / 3}px`,
            }}
          />
        ))}
      </g>
      {peers.map((one, index) => (
        <circle
          key={one.peer}
          class={one.state === 'offline' ? 'peer hollow' : 'peer'}
          cx={at(index).x}
          cy={at(index).y}
          r={radiusOf(one).toFixed(1)}
          style={{ color: colorOf(index) }}
        />
      ))}
      {isRing &&
        peers.map((one, index) => {
          const { x, y } = at(index);
          return (
            <text key={one.peer} x={x} y={y < -1 ? y - radiusOf(one) - 6 : y + radiusOf(one) + 14}>
              {labelOf(one)}
            </text>
          );
        })}
    </svg>
  );
}
