import type { ViewProps } from '../view-props.ts';
import { type LossSummary, lossNames } from './loss-summary.ts';
import { Purpose } from './purpose.tsx';
import { type Stat, Stats } from './stats.tsx';

const isFinished = ({ heard }: ViewProps): boolean =>
  heard.picture.findings.some(({ kind }) => kind === 'ended' || kind === 'converged');

function roundStat({ heard: { picture }, words }: ViewProps): Stat {
  const { texts, say, number, ago } = words;
  const { run, round, certifiedMs, timeMs } = picture;
  return {
    name: texts.learning.round,
    value: run.stopsEarly
      ? number(round)
      : say(texts.now.round, { round: number(round), rounds: number(run.rounds) }),
    detail:
      certifiedMs === undefined
        ? run.amendments
          ? ''
          : texts.now.never
        : say(texts.now.certified, { ago: ago(certifiedMs, timeMs) }),
  };
}

function timeStat(props: ViewProps): Stat {
  const { texts, duration } = props.words;
  const { picture, problem } = props.heard;
  const name = texts.now.timeLeft;
  if (isFinished(props)) return { name, value: texts.now.done };
  const estimate = problem ? undefined : picture.estimate;
  const time = estimate && duration(Math.max(1, Math.round(estimate.secondsLeft)));
  if (picture.run.stopsEarly)
    return { name, value: time ? `≥ ${time}` : '–', detail: texts.now.untilConverged };
  return { name, value: time ?? '–', detail: time ? texts.now.atThisPace : texts.now.noEstimate };
}

function lossStat({ words }: ViewProps, loss: LossSummary): Stat {
  const { texts, say, decimal, share } = words;
  const { latest, change } = loss;
  return {
    name: lossNames(loss, words).latest,
    value: decimal(latest),
    detail:
      change === undefined
        ? undefined
        : say(change <= 0 ? texts.now.lower : texts.now.higher, { share: share(Math.abs(change)) }),
  };
}

function workStat({ heard: { picture, problem }, words: { texts, say, count, rate } }: ViewProps): Stat {
  const { peers, run } = picture;
  const speed = peers.reduce((sum, peer) => sum + (peer.tokensPerSecond ?? 0), 0);
  return {
    name: run.hasPools ? texts.pools.membersWork : texts.now.tokens,
    value: `${count(peers.reduce((sum, peer) => sum + peer.tokens, 0))} ${texts.units[run.unit]}`,
    detail:
      speed > 0 && !problem
        ? say(run.hasPools ? '{rate}' : texts.now.speed, { rate: rate(speed, run.unit) })
        : undefined,
  };
}

function dataStat({ heard: { picture }, words: { texts, say, bytes, number } }: ViewProps): Stat | undefined {
  if (!picture.data) return undefined;
  const { files, conversations, passes } = picture.data;
  const details = [
    conversations
      ? say(texts.now.conversations, { count: conversations, number: number(conversations) })
      : say(texts.now.files, { count: files, number: number(files) }),
    ...(passes ? [say(texts.now.passes, { number: number(Number(passes.toPrecision(2))) })] : []),
  ];
  return { name: texts.now.data, value: bytes(picture.data.bytes), detail: details.join(' · ') };
}

/** Which model is trained, on how much data, how far the run is and how long it will take. */
export function Headline(props: ViewProps & { readonly loss: LossSummary | undefined }): preact.JSX.Element {
  const { texts, say, count } = props.words;
  const { run, round, status } = props.heard.picture;
  const { name, parameters, trainedParameters, isPretrained } = run.model;
  const pretrained = name ? say(texts.now.fineTuning, { model: name }) : texts.now.fineTuningUnnamed;
  // A queued volunteer does not follow the run.
  const stats =
    status?.volunteer?.state === 'queued'
      ? [dataStat(props)]
      : [
          roundStat(props),
          timeStat(props),
          props.loss && lossStat(props, props.loss),
          workStat(props),
          dataStat(props),
        ];
  // Early stopping has no last round to measure against.
  const progress = isFinished(props) ? 1 : run.stopsEarly ? undefined : round / run.rounds;
  return (
    <div class="headline">
      <h2>{isPretrained ? pretrained : texts.now.training}</h2>
      <p class="quiet">
        {say(trainedParameters < parameters ? texts.now.partlyTrained : texts.now.parameters, {
          parameters: count(parameters),
          trained: count(trainedParameters),
        })}
      </p>
      <Purpose {...props} />
      {progress !== undefined && <progress value={progress} aria-label={texts.now.progress} />}
      <Stats stats={stats} />
    </div>
  );
}
