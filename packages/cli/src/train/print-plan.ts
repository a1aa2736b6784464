import { type RunConfig, second } from '@murmuration/base';
import { layRows } from '../terminal/lay-rows.ts';
import { printable } from '../terminal/text-width.ts';
import { counted, formatBytes, formatCount, formatDuration } from '../words/format.ts';
import type { StatusRow } from '../words/status-rows.ts';
import type { DataSize } from './defaults.ts';
import { usualEpochs, usualRoundsMin } from './defaults.ts';
import type { Plan } from './plan.ts';
import { printPlanEvent } from './terms/plan-event.ts';
import { termsRows } from './terms/terms-rows.ts';

export interface FoundedPlan {
  readonly run: RunConfig;
  readonly plan: Plan;
  /** Absent for a founder without data. */
  readonly data?: DataSize | undefined;
  /** The model's name, where the run is a part. */
  readonly trunk?: string;
  readonly thinking?: 'on' | 'off' | undefined;
}

const secondsOf = ({ run, plan }: FoundedPlan): number =>
  plan.roundSeconds *
  (run.trusted?.earlyStopping ? Math.max(usualRoundsMin, plan.roundsPerEpoch * usualEpochs) : run.rounds);

const dataParts = ({ conversations, conversationTokens, textTokens }: DataSize): readonly string[] => [
  ...(conversations > 0 ? [counted(conversations, 'conversation')] : []),
  `${formatCount(conversationTokens + textTokens)} tokens`,
];

export function planRows(founded: FoundedPlan): readonly StatusRow[] {
  const { run, plan, data, trunk, thinking } = founded;
  const { train, context, batch, accumulate, steps, learningRate, k } = plan.settings;
  const { parameters } = run.initial;
  const [length, ...peers] = termsRows(run);
  const tuning = train.kind === 'lora' ? `LoRA of rank ${train.rank}` : 'fine-tuning without LoRA';
  const method = trunk === undefined ? tuning : `the part ${run.name} on the frozen trunk`;
  return [
    {
      name: 'model',
      parts: [
        printable(trunk ?? run.name),
        `${formatCount(run.model.frozen?.values ?? parameters)} parameters`,
      ],
    },
    { name: 'data', parts: data ? dataParts(data) : ['none: only other peers train'] },
    {
      name: 'method',
      parts: [
        method,
        `${formatCount(parameters)} trainable parameters`,
        ...(plan.settings.frozenBits ? ['frozen weights at 4 bits, to fit in memory'] : []),
        ...(thinking ? [`thinking ${thinking}`] : []),
      ],
    },
    {
      name: 'steps',
      parts: [`batch ${batch * accumulate}`, `context ${context}`, `learning rate ${learningRate}`],
    },
    {
      name: 'rounds',
      parts: [
        `${counted(steps, 'step')} each`,
        `top-k ${k} of 4096`,
        `deltas up to ${formatBytes(run.delta.blobBytesMax)}`,
      ],
    },
    length,
    ...(data
      ? [
          {
            name: 'estimate',
            parts: [
              `${formatDuration(Math.ceil(secondsOf(founded)) * second)} on this machine`,
              `${formatBytes(plan.memoryBytes)} of memory`,
            ],
          },
        ]
      : []),
    ...peers,
  ];
}

export function printPlan({ json, ...founded }: FoundedPlan & { readonly json: boolean }): void {
  const { run, plan } = founded;
  if (json)
    printPlanEvent({
      name: run.name,
      ...plan.settings,
      seconds: secondsOf(founded),
      memoryBytes: plan.memoryBytes,
    });
  else console.log(`${layRows(planRows(founded), (process.stdout.columns ?? 80) - 1).join('\n')}\n`);
}
