/** The plan of any task as text. A row appears if the plan has something for it. */

import {
  classNamesOf,
  imageResizeInWords,
  imageResizeOf,
  isStatisticsOnly,
  maskedTraffic,
  namesInWords,
  type RunConfig,
  second,
  type TableColumn,
  type TableLabel,
  tokenizerFileOf,
} from '@murmuration/base';
import { sumsLength } from '@murmuration/delta';
import { roundsMax, type TrainingPlan } from '@murmuration/run';
import { summedDataOf } from '@murmuration/secure';
import { counted, formatBytes, formatCount, formatDuration } from '@murmuration/system/command';
import { anonymousInWords } from '../words/pool-in-words.ts';
import { classesInWords, splitInWords } from '../words/samples-in-words.ts';
import { speechPrivacyParts } from '../words/speech-in-words.ts';
import type { StatusRow } from '../words/status-rows.ts';
import { quotingParts, regularizationParts, studyParts } from '../words/study-in-words.ts';
import { printable } from '../words/text-width.ts';

type Absent = undefined | false | 0;
type Rows = Readonly<Record<string, readonly (string | Absent)[] | Absent>>;

function modelRows({
  task,
  model,
  train,
  head,
  changedClasses,
  frozenBits,
  thinking,
  run,
}: TrainingPlan): Rows {
  const { parameters } = run.initial;
  const { localFrom } = run.delta;
  const tuning = train?.kind === 'lora' ? `LoRA of rank ${train.rank}` : 'fine-tuning without LoRA';
  return {
    [task === 'resume' ? 'resume' : 'model']: [
      model,
      `${formatCount(run.model.frozen?.values ?? parameters)} parameters`,
      'tokenizer' in run.data && run.data.tokenizer === 'bytes' && 'one token per byte',
      task === 'pretrain' && 'to fine-tune instead, name a model',
    ],
    parts: localFrom && [
      `a shared trunk of ${formatCount(localFrom)}`,
      `each peer's own part of ${formatCount(parameters - localFrom)}`,
    ],
    method: train && [
      run.partOf ? `the part ${run.name} on the frozen trunk` : tuning,
      head && (head === 'new' ? 'a new head' : 'its own head'),
      ...Object.entries(changedClasses ?? {}).map(
        ([change, names]) => names.length > 0 && `${change} classes: ${namesInWords(names)}`,
      ),
      `${formatCount(parameters)} trainable parameters`,
      frozenBits && `frozen weights at ${frozenBits} bits, to fit in memory`,
      thinking && `thinking ${thinking}`,
    ],
  };
}

/** Every value that the schema shares with all peers, each as a part of its own so that long lists wrap. */
function sharedParts(column: TableColumn | TableLabel): readonly string[] {
  if ('scale' in column)
    return [
      `${column.name} ${column.center} ± ${column.scale}${column.missing ? ` (missing: ${column.missing.join(', ')})` : ''}`,
    ];
  const values =
    ('classes' in column && column.classes) || ('categories' in column && column.categories) || [];
  return values.map((value, index) => `${index === 0 ? `${column.name}: ` : ''}${JSON.stringify(value)}`);
}

function schemaRows({ data }: RunConfig): Rows {
  const classes = classNamesOf(data);
  const range = data.kind === 'arrays' && data.pixelRange;
  const resize = imageResizeOf(data);
  const scaling =
    typeof range === 'object'
      ? `from ${range.min} to ${range.max}`
      : 'by their own range or DICOM window (--pixel-range)';
  if (data.kind !== 'table')
    return {
      classes: classes && [classesInWords(classes), 'multiLabel' in data && 'any number per image'],
      pixels: range && [
        resize && `resized to ${imageResizeInWords(resize)}`,
        `16-bit and float images are scaled ${scaling}`,
      ],
    };
  const { survival } = data;
  const noun = 'multiLabel' in data.label ? 'labels, any number per row' : 'classes';
  return {
    label: [data.label.name, classes ? `${classes.length} ${noun}: ${namesInWords(classes)}` : 'regression'],
    survival: survival && [
      `time to ${JSON.stringify(classes?.[1])}`,
      `risk by ${survival.duration.name} = ${survival.horizon}`,
      `${survival.times.length} intervals`,
    ],
    columns: data.columns.map((column) => {
      if (column.type === 'text') return `${column.name} (truncated at ${column.context} tokens)`;
      return column.type === 'category'
        ? `${column.name} (${column.categories.length} categories)`
        : column.name;
    }),
    shared: [...data.columns, data.label].concat(survival?.duration ?? []).flatMap(sharedParts),
  };
}

const dataRows = ({ data, leftOut, patients, classWeights }: TrainingPlan): Rows => ({
  data:
    data &&
    ('bytes' in data
      ? [`${formatBytes(data.bytes)} of text`]
      : [
          data.conversations && counted(data.conversations, 'conversation'),
          data.units && counted(data.units, 'privacy unit'),
          `${formatCount(data.tokens)} tokens`,
        ]),
  'left out': leftOut?.map(({ name, reason }) => `${name || 'unnamed'} (${reason})`),
  split: patients && [splitInWords(patients)],
  weights: classWeights?.map(([name, weight]) => `${name}=${weight}`),
});

function fineTuningRows(
  { task, run, data, study, studyObstacle: obstacle, memorize, recipe }: TrainingPlan,
  isPrivate: boolean,
): Rows {
  if (!run.fineTuning)
    return {
      loss: task === 'fine-tune' && [
        'no KL regularization',
        'no study material',
        'the model may lose its general abilities',
      ],
    };
  return {
    study:
      data && studyParts(study, { isPrivate: isPrivate || Boolean(run.privacy?.asked), obstacle, memorize }),
    loss: regularizationParts(Number(recipe?.['replay.weight']?.value ?? run.fineTuning.replay)),
  };
}

function trainingRows({ run, data, estimate }: TrainingPlan): Rows {
  const { batch, inner, round, delta, trusted, rounds, pools } = run;
  const { weights } = run.aggregation;
  return {
    steps: [
      `batch ${batch * inner.accumulate}`,
      'context' in run.data && `context ${run.data.context}`,
      `learning rate ${inner.learningRate}`,
    ],
    rounds: [
      `${counted(round.steps, 'step')} each`,
      pools && `at least ${formatDuration(pools.roundMs)}`,
      `top-k ${delta.k} of 4096`,
      `deltas up to ${formatBytes(delta.blobBytesMax)}`,
    ],
    length: [
      trusted?.earlyStopping ? "until no peer's validation loss improves" : counted(rounds, 'round'),
      trusted?.earlyStopping && rounds < roundsMax && `at most ${counted(rounds, 'round')}`,
      pools && `at least ${formatDuration(rounds * pools.roundMs)}`,
      pools && 'no early stopping',
    ],
    estimate: data &&
      estimate && [
        `${formatDuration(Math.ceil(estimate.seconds) * second)} on this machine`,
        `${formatBytes(estimate.memoryBytes)} of memory`,
      ],
    start: trusted?.minPeers && [`once ${counted(trusted.minPeers, 'peer')} with data joined`],
    average: weights === 'samples' && [
      'weighted by sample count',
      run.sites ? 'only the total is shared' : 'each peer discloses its count, rounded to two digits',
    ],
    public: pools && ['anyone with the link can volunteer', anonymousInWords(pools)],
    peers: trusted && [
      run.sites
        ? 'anyone with the link can read the sums'
        : `anyone with the link ${weights ? 'can train' : 'has equal weight'}`,
      'share it only with peers you trust',
    ],
  };
}

/** They replace rows about training, which is the smaller part of such a run. */
function probeRows(
  { run: { probe, privacy }, probeEstimate: estimate }: TrainingPlan,
  isPrivate: boolean,
): Rows {
  if (!probe) return {};
  const tunes = !isPrivate && !privacy?.asked;
  const lasting = (seconds: number): string => formatDuration(Math.ceil(seconds) * second);
  const tuning = probe.adapters.length > 0 ? 'with LoRA' : 'of the head';
  return {
    method: [
      "a head from the sites' noisy class sums",
      tunes ? `then fine-tuning ${tuning}` : 'on the frozen encoder',
      tunes && 'kept if it validates better',
    ],
    ...(!tunes && { steps: false, average: false }),
    rounds: [
      `each site sends ${formatBytes(Float32Array.BYTES_PER_ELEMENT * sumsLength(probe))} of sums once`,
    ],
    length: [
      tunes ? "until all sites' validation score stops improving" : 'until every site has sent its sums',
    ],
    estimate: estimate && [
      `${lasting(estimate.sumsSeconds)} for the sums of ${counted(estimate.records, 'record')} on one core`,
      estimate.tuningSecondsMax && `at most ${lasting(estimate.tuningSecondsMax)} of fine-tuning`,
    ],
  };
}

const speechRows = ({ data }: RunConfig): Rows =>
  data.kind === 'speech'
    ? {
        language: [
          `Whisper's token "${data.language}"`,
          'the most likely for the clips; any token can learn any language',
        ],
        privacy: speechPrivacyParts,
        result: ['transcripts are drafts to correct'],
      }
    : {};

function siteRows({ task, run, data, classWeights }: TrainingPlan): Rows {
  if (!run.sites) return {};
  const summed = summedDataOf(run);
  const asked = run.privacy?.asked;
  const { site, relay } = maskedTraffic(run.initial.parameters, run.sites.length);
  return {
    masked: [
      "each site's gradients",
      'loss',
      'sample count',
      summed?.kind === 'table' && 'statistics',
      summed && 'final metrics',
    ],
    unmasked: [
      'the sums',
      'timing',
      run.data.kind !== 'text' &&
        `the ${run.data.kind === 'table' ? 'schema' : 'class names'}${asked ? '' : " (even if from the founder's data)"}`,
      classWeights && 'the class weights',
      task === 'fine-tune' && data && !asked && 'these settings (chosen from the size and kind of your data)',
      task === 'pretrain' &&
        tokenizerFileOf(run.data) &&
        'the vocabulary (with the frequent words of its texts)',
    ],
    privacy: asked
      ? [`ε ≤ ${asked.epsilon} at every site`, 'no exact statistics or metrics']
      : ['without --privacy the sums can reveal records'],
    traffic: [
      `a site downloads ${formatBytes(site)} a step`,
      `a relaying coordinator uploads ${formatBytes(relay)}`,
    ],
  };
}

function analysisRows({ study }: RunConfig): Rows {
  const { training, groupBy, curves, models } = study?.plan ?? {};
  return {
    plan: study && [
      training === false && 'no training',
      `minimum cell count ${study.cellMin}`,
      groupBy && `Table 1 by ${groupBy}`,
      study.ordered?.length && `ordered levels in ${study.ordered.map(({ column }) => column).join(', ')}`,
      curves?.length && `curves by ${curves.join(', ')}`,
    ],
    models: models?.map(
      ({ name, covariates, subgroup }) =>
        `${name} (${counted(covariates.length, 'covariate')}${subgroup.length > 0 ? ', subgroup' : ''})`,
    ),
  };
}

/** Replaces the rows that describe training. */
const untrainedRows: Rows = {
  ...Object.fromEntries(
    ['model', 'split', 'steps', 'rounds', 'length', 'estimate', 'average', 'traffic'].map((name) => [
      name,
      false,
    ]),
  ),
  masked: ["each site's statistics"],
};

export const planRows = (plan: TrainingPlan, isPrivate: boolean): readonly StatusRow[] =>
  Object.entries({
    ...modelRows(plan),
    ...schemaRows(plan.run),
    ...dataRows(plan),
    ...fineTuningRows(plan, isPrivate),
    ...trainingRows(plan),
    ...probeRows(plan, isPrivate),
    ...speechRows(plan.run),
    ...analysisRows(plan.run),
    ...siteRows(plan),
    ...(isStatisticsOnly(plan.run) && untrainedRows),
    warning: plan.study && quotingParts,
  })
    .map(([name, parts]) => ({
      name,
      parts: (parts || []).flatMap((part) => (part ? [printable(part)] : [])),
    }))
    .filter(({ parts }) => parts.length > 0);
