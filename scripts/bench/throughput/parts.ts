/** The comparisons. Each prints its measurements, and returns them with their ratios. */
import { median } from '../median.ts';
import { concurrentAnswers } from './answers.ts';
import type { Data } from './exchanges.ts';
import { peakOf } from './peak.ts';
import type { Times } from './processor-time.ts';
import { chatSides, firstRound } from './startup.ts';
import { equalRounds, opacusSteps, type PlainJob, plainJob, privateSteps } from './training.ts';
import { planOf, type Version } from './version.ts';

export interface Setting {
  readonly ours: Version;
  /** Absent with `--alone`. */
  readonly before: Version | undefined;
  readonly data: Data;
  readonly modelFolder: string;
  readonly isQuick: boolean;
  /** Our private steps: their work varies with the lot, unlike the baseline's. */
  readonly steps: number;
  readonly llamaCpp: string | undefined;
  python(): string;
  /** Our measurements that two parts share. */
  readonly measured: { plain?: PlainJob };
}

type Side = () => Times | Promise<Times>;
/** Names of ratios, with the figure that each compares. */
type Ratios = Readonly<Record<string, keyof PlainJob>>;

const startTurns = 3;

function shown<Figures extends object>(title: string, figures: Figures): Figures {
  const entries = Object.entries(figures).map(([key, value]) => [key, Number(value.toPrecision(4))]);
  if (entries.length > 0) console.log(`${title}: ${entries.map((entry) => entry.join(' ')).join(', ')}`);
  return Object.fromEntries(entries);
}

async function compare(
  name: string,
  [ours, theirs]: readonly [Side, Side | undefined],
  ratios: Ratios,
  count = 1,
): Promise<object> {
  const turns: { ours: Partial<PlainJob>; theirs: Partial<PlainJob> | undefined }[] = [];
  while (turns.length < count)
    turns.push({
      ours: shown(`${name}, ours`, await ours()),
      theirs: theirs && shown(`${name}, theirs`, await theirs()),
    });
  const medians = Object.entries(theirs ? ratios : {}).map(([ratio, key]) => [
    ratio,
    median(turns.map((turn) => Number(turn.ours[key]) / Number(turn.theirs?.[key]))),
  ]);
  return { ...shown(name, Object.fromEntries(medians)), [name]: turns };
}

const bothVersions = ({ ours, before }: Setting, measure: (version: Version) => Promise<Times>) =>
  [() => measure(ours), before && (() => measure(before))] as const;

export const parts: Readonly<Record<string, (setting: Setting) => Promise<object>>> = {
  async plain({ ours, before, data, measured, isQuick }) {
    const plans = (before ? [ours, before] : [ours]).map((version) =>
      planOf(version, data.files[0] as string),
    );
    const [rounds = 0, roundsBefore = 0] = equalRounds(await Promise.all(plans), data.examples);
    return compare(
      'plain',
      [
        async () => (measured.plain = await plainJob(ours, data, rounds, isQuick)),
        before && (() => plainJob(before, data, roundsBefore, isQuick)),
      ],
      {
        plainRatio: 'processorSeconds',
        examplesRatio: 'examples',
        lossRatio: 'heldOutLoss',
        uploadRatio: 'uploadMB',
        memoryRatio: 'peakGB',
      },
    );
  },
  private({ ours, before, data, steps }) {
    const first = { ...data, files: data.files.slice(0, 1) };
    // With a rate, both versions put adapters on all layers.
    const timed =
      (version: Version, count: number): Side =>
      async () =>
        (await privateSteps(version, first, count, ['--learning-rate', '0.002'])).all;
    return compare('private', [timed(ours, steps), before && timed(before, 1)], {
      privateRatio: 'processorSeconds',
      privateWallRatio: 'wallSeconds',
      privateMemoryRatio: 'peakGB',
    });
  },
  async opacus(setting) {
    const { adapters, ...ours } = (await privateSteps(setting.ours, setting.data, setting.steps, [])).warm;
    return compare(
      'opacus',
      [() => ours, () => opacusSteps(setting.python(), setting.data, { ...ours, adapters })],
      {
        opacusRatio: 'processorSeconds',
        opacusWallRatio: 'wallSeconds',
      },
    );
  },
  batched(setting) {
    const sides = bothVersions(setting, (version) => concurrentAnswers(version, setting.data.prompts));
    return compare('batched', sides, { batchedRatio: 'processorSeconds', batchedWallRatio: 'wallSeconds' });
  },
  'first-round'(setting) {
    const sides = bothVersions(setting, firstRound);
    return compare('firstRound', sides, { firstRoundRatio: 'wallSeconds' }, setting.isQuick ? 1 : startTurns);
  },
  async peak({ modelFolder, data, measured: { plain } }) {
    const peak = shown('peak', await peakOf(modelFolder, data));
    const share = plain && { peakPercent: (100 * peak.processorSeconds) / plain.processorSeconds };
    return { ...shown('peak', share ?? {}), peak };
  },
  async chat({ ours, modelFolder, llamaCpp, isQuick }) {
    const sides = await chatSides(ours, modelFolder, llamaCpp);
    return compare('chat', sides, { chatRatioToLlamaCpp: 'wallSeconds' }, isQuick ? 1 : startTurns);
  },
};
