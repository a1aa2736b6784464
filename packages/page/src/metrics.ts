/** A run and its peer as numbers, in the text format that Prometheus reads. */

import { metricValues } from '@murmuration/base';
import { allMetricNames } from '@murmuration/base/metrics';
import type { RunPicture } from '@murmuration/run';

type Labels = Readonly<Record<string, string>>;

interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: 'gauge' | 'counter';
  /** Nothing where the peer does not know it yet. */
  values(picture: RunPicture): readonly (readonly [Labels, number | undefined])[];
}

const one = (value: number | undefined): readonly (readonly [Labels, number | undefined])[] => [[{}, value]];

const gauge = (name: string, help: string, read: (picture: RunPicture) => number | undefined): Metric => ({
  name,
  help,
  type: 'gauge',
  values: (picture) => one(read(picture)),
});

/** Names are for ever: dashboards and alarms go by them. */
const metrics: readonly Metric[] = [
  gauge('murmur_running', '1 while the peer process is running, otherwise 0', ({ isRunning }) =>
    Number(isRunning),
  ),
  {
    name: 'murmur_finding',
    help: 'Health conditions; 1 while active. The label weight is the severity: bad, notice or good',
    type: 'gauge',
    values: ({ findings }) => findings.map(({ kind, weight }) => [{ kind, weight }, 1]),
  },
  gauge('murmur_round', 'Latest certified round', ({ round }) => round),
  gauge('murmur_rounds', 'Round at which the run ends', ({ run }) => run.rounds),
  gauge(
    'murmur_certified_timestamp_seconds',
    'Unix time at which this peer received the latest certified round',
    ({ certifiedMs }) => certifiedMs && certifiedMs / 1_000,
  ),
  gauge('murmur_members', 'Number of members in the run', ({ status }) => status?.members),
  gauge(
    'murmur_members_connected',
    'Number of connected members, including this peer if it is a member',
    ({ status }) => status?.membersConnected,
  ),
  gauge('murmur_peers_connected', 'Number of connected peers', ({ status }) => status?.connected),
  gauge(
    'murmur_pool_places',
    "Places in this host's pool, within its limits",
    ({ status }) => status?.pool?.places,
  ),
  gauge(
    'murmur_pool_volunteers',
    "Volunteers with a place in this host's pool",
    ({ status }) => status?.pool?.volunteers,
  ),
  gauge('murmur_pool_queued', "Volunteers in this host's queue", ({ status }) => status?.pool?.queued),
  gauge(
    'murmur_queue_position',
    "Position of this volunteer in its host's queue; only while it waits",
    ({ status }) => (status?.volunteer?.state === 'queued' ? status.volunteer.position : undefined),
  ),
  {
    name: 'murmur_merged_tokens_total',
    help: 'Tokens or samples that this host has merged, or that hosts have merged of this volunteer',
    type: 'counter',
    values: ({ status }) => one((status?.pool ?? status?.volunteer)?.mergedTokens),
  },
  gauge(
    'murmur_training_loss',
    'Mean training loss over recent steps; nats per byte for text',
    ({ status }) => status?.loss,
  ),
  {
    name: 'murmur_held_out_loss',
    help: 'Validation loss of the shared model, or its loss on the evaluation set in the set label; nats per byte for text',
    type: 'gauge',
    values: ({ status }) => [
      [{}, status?.heldOut?.loss],
      ...(status?.sets ?? []).map(({ set, loss }) => [{ set }, loss] as const),
    ],
  },
  {
    name: 'murmur_held_out_metric',
    help: `Metrics of the shared model on the validation split, or on the evaluation set in the set label. The label metric is one of ${allMetricNames.join(', ')}`,
    type: 'gauge',
    values: ({ status }) => [
      ...metricValues(status?.heldOut ?? {}).map(([metric, value]) => [{ metric }, value] as const),
      ...(status?.sets ?? []).flatMap((measured) =>
        metricValues(measured).map(([metric, value]) => [{ metric, set: measured.set }, value] as const),
      ),
    ],
  },
  gauge(
    'murmur_tokens_per_second',
    'Training throughput of this peer in tokens or samples per second',
    ({ status }) => status?.tokensPerSecond,
  ),
  gauge(
    'murmur_privacy_epsilon_spent',
    'Privacy budget (epsilon) spent on the data of this peer; only with differential privacy',
    ({ status }) => status?.privacy?.spent,
  ),
  gauge(
    'murmur_privacy_rounds_left',
    'Estimated rounds until the privacy budget is exhausted',
    ({ status }) => status?.privacy?.roundsLeft,
  ),
  {
    name: 'murmur_trainer_stops_total',
    help: 'Number of times the external trainer exited or hung; only with a trainer',
    type: 'counter',
    values: ({ status }) => one(status?.trainer && (status.trainer.stopped?.count ?? 0)),
  },
  {
    name: 'murmur_traffic_bytes_total',
    help: 'Network traffic in bytes since the peer started',
    type: 'counter',
    values: ({ status }) => [
      [{ direction: 'sent' }, status?.traffic.sent],
      [{ direction: 'received' }, status?.traffic.received],
    ],
  },
  {
    name: 'murmur_memory_bytes',
    help: 'Resident memory of the peer and engine processes in bytes',
    type: 'gauge',
    values: ({ status }) => [
      [{ process: 'peer' }, status?.memory.peer],
      [{ process: 'engine' }, status?.memory.engine],
    ],
  },
  gauge(
    'murmur_blobs_bytes',
    'Disk space used by stored blobs in bytes, excluding snapshots',
    ({ status }) => status?.blobs.bytes,
  ),
  {
    name: 'murmur_engine_seconds_total',
    help: 'Seconds since the first step of the engine, in total and spent on training',
    type: 'counter',
    values: ({ status }) => [
      [{ part: 'all' }, status?.time?.wallSeconds],
      [{ part: 'training' }, status?.time?.trainingSeconds],
    ],
  },
];

/** The format has no escape for other control characters, and they would reach the terminal of whoever uses curl. */
const escaped = (text: string): string =>
  text
    .replaceAll('\\', '\\\\')
    .replaceAll('"', '\\"')
    .replaceAll('\n', '\\n')
    .replace(/\p{Cc}/gu, '\ufffd');

const labelsInText = (labels: Labels): string =>
  `{${Object.entries(labels)
    .map(([name, value]) => `${name}="${escaped(value)}"`)
    .join(',')}}`;

export function metricsText(picture: RunPicture): string {
  const ofRun = { run: picture.run.name, peer: picture.peer };
  return metrics
    .map(({ name, help, type, values }) => {
      const lines = values(picture).flatMap(([labels, value]) =>
        value === undefined || Number.isNaN(value)
          ? []
          : [`${name}${labelsInText({ ...ofRun, ...labels })} ${value}\n`],
      );
      return lines.length === 0 ? '' : `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
    })
    .join('');
}
