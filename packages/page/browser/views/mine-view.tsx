import type { MetPeer, OwnTexts } from '@murmuration/run';
import { Facts, Said } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Leaving } from './leaving.tsx';
import { Limits } from './limits.tsx';
import { useReport } from './use-report.ts';

/** Only the owner's page has the lines to others. */
type Met = { readonly met?: MetPeer };

type Device = NonNullable<NonNullable<ViewProps['heard']['picture']['status']>['device']>;

/** Where the peer trains, and why there; what a driver said of it is in English. */
function DeviceInWords({ device, words }: Pick<ViewProps, 'words'> & { readonly device: Device }) {
  const { wish, name, reason } = device;
  const { say, texts } = words;
  const { mine } = texts;
  const found = name === 'cpu' ? mine.nothingFaster : mine.fastest;
  const why = wish === name ? mine.asked : wish === 'auto' ? found : say(mine.failed, { wish });
  return (
    <>
      {name === 'cpu' ? mine.processor : say(mine.graphics, { name })} · {why}
      {wish !== name && (
        <p class="quiet" lang="en" dir="ltr">
          <Said text={reason} />
        </p>
      )}
    </>
  );
}

type Trainer = NonNullable<NonNullable<ViewProps['heard']['picture']['status']>['trainer']>;

/** What trains in the peer's place; what it said when it ended is in English. */
function TrainerInWords({ trainer, words }: Pick<ViewProps, 'words'> & { readonly trainer: Trainer }) {
  const { name, stopped } = trainer;
  const { say, texts, time } = words;
  return (
    <>
      {name}
      {stopped && (
        <>
          {` · ${say(texts.mine.startedAgain, { time: time(stopped.timeMs) })}`}
          {!words.isHome && (
            <p class="quiet" lang="en" dir="ltr">
              <Said text={stopped.reason} />
            </p>
          )}
        </>
      )}
    </>
  );
}

/** So many paths are named. */
const pathsMax = 5;

function Reads({ texts: { paths, read }, words }: Pick<ViewProps, 'words'> & { readonly texts: OwnTexts }) {
  const { texts, say, bytes, number } = words;
  const { mine } = texts;
  if (paths.length === 0) return <>{mine.readsNothing}</>;
  const rest = paths.length - pathsMax;
  return (
    <>
      {paths.slice(0, pathsMax).map((path) => (
        <div key={path}>
          <code>{path}</code>
        </div>
      ))}
      {rest > 0 && <div>+ {number(rest)}</div>}
      {read && say(mine.readOf, { count: read.files, files: number(read.files), bytes: bytes(read.bytes) })}
    </>
  );
}

export function MineView(props: ViewProps): preact.JSX.Element {
  const { words } = props;
  const { picture } = props.heard;
  const { texts, say, count, number, decimal, rate, bytes, share, time } = words;
  const { status, statusMs, run, peer, peers, store } = picture;
  const { mine } = texts;
  const [reads] = useReport<OwnTexts>(props, 'texts', status?.phase);
  if (!status) return <p>{texts.findings.stopped}</p>;
  const own = peers.find((one) => one.peer === peer);
  const { traffic, memory, blobs, device, trainer, time: use, surroundings, privacy, volunteer } = status;
  const wasDialled = peers.some((one: Met) => one.met?.isInbound);
  const unknown = wasDialled ? mine.near : mine.unknown;
  const reach = surroundings.reachable === undefined ? unknown : surroundings.reachable ? mine.yes : mine.no;
  const speed = rate(picture.isRunning ? status.tokensPerSecond : 0, run.unit);
  const next = status.stepProgress ? ` · ${say(mine.nextStep, { share: share(status.stepProgress) })}` : '';
  return (
    <section aria-label={texts.parts.mine}>
      <Facts
        list={[
          [mine.peer, <code key="peer">{peer}</code>],
          [mine.store, <code key="store">{store}</code>],
          [
            mine.role,
            volunteer ? texts.pools.volunteer : texts.peers[status.role === 'member' ? 'member' : 'guest'],
          ],
          [
            mine.work,
            status.trains === false
              ? mine.observes
              : say(mine.steps, { count: count(status.step), speed }) + next,
          ],
          [
            mine.contributed,
            volunteer
              ? `${count(volunteer.mergedTokens)} ${texts.units[run.unit]}`
              : `${count(own?.tokens ?? 0)} ${texts.units[run.unit]} · ${share(own?.share ?? 0)}`,
          ],
          use &&
            use.wallSeconds > 0 && [
              mine.time,
              say(mine.timeOf, { share: share(use.trainingSeconds / use.wallSeconds) }),
            ],
          privacy && [
            mine.privacy,
            say(mine.privacyOf, {
              spent: decimal(privacy.spent),
              epsilon: privacy.guarantee.epsilon,
              unit: privacy.guarantee.unit,
              rounds: number(privacy.roundsLeft),
            }),
          ],
          trainer && [mine.trainer, <TrainerInWords key="trainer" trainer={trainer} words={words} />],
          device &&
            !trainer &&
            status.trains !== false && [
              mine.device,
              <DeviceInWords key="device" device={device} words={words} />,
            ],
          reads && [mine.reads, <Reads key="reads" texts={reads} words={words} />],
          [
            mine.sent,
            say(mine.sentTo, { bytes: bytes(traffic.sent), count: picture.peersMet ?? status.connected }),
          ],
          [mine.received, bytes(traffic.received)],
          [mine.memory, say(mine.memoryOf, { engine: bytes(memory.engine), peer: bytes(memory.peer) })],
          [
            mine.disk,
            blobs.bytesMax === null
              ? say(mine.diskAll, { bytes: bytes(blobs.bytes) })
              : say(mine.diskOf, { bytes: bytes(blobs.bytes), max: bytes(blobs.bytesMax) }),
          ],
          [mine.reach, reach],
        ]}
      />
      <Limits {...props} />
      <Leaving {...props} />
      {statusMs !== undefined && <p class="quiet">{say(mine.asOf, { time: time(statusMs) })}</p>}
    </section>
  );
}
