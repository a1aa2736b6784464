import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  dataSettingsOf,
  EngineError,
  noTextSettings,
  type SettingsOf,
  textSettingsOf,
} from '@murmuration/base';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { filesRead } from '../../corpus/files-read.ts';
import { beyondTokenBytes, evaluationContextMax, smallBytesMax } from '../../defaults.ts';
import { createSampler } from '../../sampling/sampler.ts';
import { withCheckedSamples } from '../checked-samples.ts';
import type { InputValues } from '../inputs.ts';
import type { SampleFiles, SampleReader } from '../reader.ts';
import type { EvaluationBatch, EvaluationRequest, RunData } from '../samples.ts';
import { largestGroupOf } from '../unit-samples.ts';
import { readCorpus, readCorpusOnce, recallText, removeOnceRead, type TextFiles } from './corpus.ts';
import { withLearnedPrompts } from './learned-prompts.ts';
import { shareFiles } from './shared-files.ts';
import { withStudyMaterial } from './studied-text.ts';
import { digestOfCorpus } from './text-digest.ts';
import { evaluationBatches } from './text-evaluation.ts';
import { examplesOf } from './text-examples.ts';
import { type PlannedText, planText } from './text-report.ts';
import { textUnits } from './text-units.ts';

const tensor = (data: BigInt64Array, shape: readonly number[]): InputValues => ({
  type: 'int64',
  shape,
  data,
});

/** Batches of a corpus that is closed after the last one, unless it stays. */
function* batchesOf(
  { stream, close }: MeasuredText,
  options: Parameters<typeof evaluationBatches>[1],
): Generator<EvaluationBatch> {
  try {
    for (const { tokens, targets, rows, columns, predicted, bytes } of evaluationBatches(stream, options)) {
      const shape = [rows, columns];
      const inputs = { tokens: tensor(tokens, shape), targets: tensor(targets, shape) };
      yield { inputs, weight: predicted, bytes };
    }
  } finally {
    close?.();
  }
}

interface MeasuredText {
  readonly stream: TokenStream;
  /** Beside a validation split. */
  readonly training?: TokenStream;
  readonly close?: () => void;
}

export interface TextDataInit extends Omit<SampleFiles, 'inputs' | 'rules'> {
  readonly context: number;
}

/** How text is read for a model. */
export const readingOf = ({
  splitSeed,
  ignored,
  modelContext,
  memorize,
}: Pick<TextDataInit, 'splitSeed' | 'ignored' | 'modelContext' | 'memorize'>): Pick<
  TextFiles,
  'seed' | 'learnsAll' | 'hasPassages'
> => ({
  seed: splitSeed,
  learnsAll: ignored === undefined,
  hasPassages: ignored !== undefined && modelContext !== undefined && memorize !== false,
});

/**
 * Conversations one by one and windows of `context` tokens of other text, as inputs `tokens` and `targets`, the tokens
 * that follow. The split's seed is the run's. Throws as `readCorpus` and `planText`.
 */
export async function readTextData(init: TextDataInit): Promise<RunData> {
  const { paths, directory, tokenizer, context, batch, ignored } = init;
  const { unit, modelContext } = init;
  const windowMax = init.loss?.windowMax;
  const texts = join(directory, 'texts');
  const reading = {
    ...readingOf(init),
    tokenizer: init.learnsPrompts ? withLearnedPrompts(tokenizer) : tokenizer,
    unit,
  };
  const { trainedOn = paths } = init;
  const own = { ...reading, ...dataSettingsOf(init) };
  removeOnceRead(directory);
  const corpus =
    paths.length > 0
      ? await readCorpus(texts, { ...own, paths, bytesMax: init.bytesMax, onReading: init.onReading })
      : undefined;
  let planned: PlannedText | undefined;
  try {
    planned = corpus && planText(corpus, init);
  } catch (error) {
    corpus?.close();
    throw error;
  }
  const plan = planned?.plan;
  if (corpus && corpus.missing.length > 0) init.onMissing?.(corpus.missing);

  /** All of a small data set decides its split: some of its files alone would hold out what the peer trains on. */
  async function splitFor(from: readonly string[]): Promise<TextFiles['split']> {
    if (unit !== undefined || !shareFiles(from, trainedOn)) return undefined;
    if (corpus) return corpus.split;
    if (isDeepStrictEqual(from, trainedOn)) return undefined;
    const files = { ...own, paths: trainedOn, bytesMax: smallBytesMax };
    // Files that are gone must not keep the others from being measured.
    const whole = await readCorpusOnce(directory, files).catch(() => undefined);
    whole?.close();
    return whole?.split;
  }

  async function measured(request: EvaluationRequest): Promise<MeasuredText> {
    const { data, part, bytesMax } = request;
    const from = data ?? paths;
    if (from.length === 0)
      throw new EngineError('Cannot evaluate: this peer has no data.', { code: 'no-data' });
    if (corpus && !data && part === 'held-out') return { stream: corpus.heldOut, training: corpus.training };
    const settings = dataSettingsOf({ ...init, ...noTextSettings, ...textSettingsOf(request) });
    const files = {
      ...reading,
      ...settings,
      paths: from,
      isEvaluationSet: !shareFiles(from, trainedOn),
    };
    if (part === 'held-out') {
      const { heldOut, training, close } =
        (await recallText(texts, files)) ??
        (await readCorpusOnce(directory, { ...files, split: await splitFor(from) }));
      return { stream: heldOut, training, close };
    }
    const beginning = bytesMax && bytesMax + beyondTokenBytes * request.batch * context;
    const all = { ...files, tokenizer, unit: undefined, bytesMax: beginning };
    const { training, close } = await readCorpusOnce(directory, all, 0);
    return { stream: training, close };
  }

  const counted = unit !== undefined && corpus?.unitCount && { unitCount: { unit, ...corpus.unitCount } };
  const units = corpus?.units && {
    ...textUnits(corpus.training, corpus.units, { context, ignored }),
    largestGroup: largestGroupOf(unit, corpus.unitCount),
  };

  return {
    ...(units && { units: () => units }),
    ...(corpus && { digest: async () => digestOfCorpus(corpus) }),
    sampleShapes: corpus && { tokens: [context], targets: [context] },
    tokensPerByte: corpus && corpus.training.textTokens / corpus.training.bytes,
    tokenFile() {
      const hasOnlyWindows =
        plan && plan.text.length === corpus?.training.length && plan.text.length > context;
      return (
        corpus && {
          ...corpus.trainingFile(),
          ...((!hasOnlyWindows || planned?.report.masked) && { samples: 'given' }),
        }
      );
    },
    filesRead: () => filesRead(texts)?.map(({ path }) => path),
    source({ seed, position }) {
      if (!corpus)
        throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
      const spare = new BigInt64Array(batch * context);
      const sampler = createSampler(planned?.learned ?? corpus.training, {
        context,
        windowMax,
        batch,
        seed,
        position,
        ignored,
        plan,
      });
      return {
        get position() {
          return sampler.position;
        },
        sequences: sampler.sequences,
        fill({ tokens, targets }) {
          sampler.fill((tokens?.data ?? spare) as BigInt64Array, (targets?.data ?? spare) as BigInt64Array);
        },
      };
    },
    async batches(request) {
      // The validation loss is measured beside training, in its memory.
      const isWhole = request.part === 'all' && !request.isPadded;
      const longest = isWhole ? Math.min(modelContext ?? 0, evaluationContextMax) : 0;
      const conversationContext = Math.max(context, longest);
      const text = await measured(request);
      return batchesOf(text, { ...request, context, conversationContext, ignored });
    },
    async examples(request, order) {
      const { stream, training, close } = await measured(request);
      try {
        return examplesOf(training, stream, {
          ...order,
          context,
          windowMax,
          ignored,
        });
      } finally {
        close?.();
      }
    },
    report: corpus?.report && planned && { ...corpus.report, training: planned.report, ...counted },
    close: () => corpus?.close(),
  };
}

export const textReader: SampleReader<SettingsOf<'text'>> = {
  async read(from, { context }) {
    const data = await readTextData({ ...from, context });
    // With privacy units a sample must depend on its own unit alone, and the amount of data must decide nothing.
    const studies = from.loss?.studyMaterial && from.unit === undefined;
    return withCheckedSamples(
      studies ? await withStudyMaterial(data, { ...from, context }) : data,
      from.rules,
      from.onSkipped,
    );
  },
  problemOf(inputs) {
    const other = inputs.find(
      ({ name, type }) => (name !== 'tokens' && name !== 'targets') || type !== 'int64',
    );
    if (other)
      return (
        `a text model must have only the int64 inputs tokens and targets, but this one has ${other.type} ` +
        `${other.name}`
      );
    return inputs.some(({ name }) => name === 'tokens')
      ? undefined
      : 'a text model needs an int64 input named tokens';
  },
  contextOf: ({ context }) => context,
};
