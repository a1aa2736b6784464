/** Puts study material in the place of a peer's text, where it has any. */

import { textSettingsOf } from '@murmuration/base';
import { type StudyMaterial, unlearned } from '@murmuration/recipe/ingredients';
import { examplesMax } from '../../defaults.ts';
import { writeRows } from '../../sampling/sampler.ts';
import { readStudy } from '../../study/read-study.ts';
import { createInput, type Inputs } from '../inputs.ts';
import type { SampleFiles } from '../reader.ts';
import type { EvaluationBatch, EvaluationRequest, Grade, RunData, SampleSource } from '../samples.ts';
import { withLearnedPrompts } from './learned-prompts.ts';
import { shareFiles } from './shared-files.ts';
import { reportAsStudied } from './text-report.ts';

type Init = SampleFiles & { readonly context: number };

function fill(inputs: Inputs, samples: readonly Uint32Array[], ignored: number | undefined): void {
  const [tokens, targets] = [inputs.tokens?.data as BigInt64Array, inputs.targets?.data as BigInt64Array];
  writeRows(samples, { tokens, targets, columns: inputs.tokens?.shape[1] as number, ignored });
}

/** `tokens` and `targets` with a padded row for each sample; as wide as the longest unless given. */
export function inputsOfSamples(
  samples: readonly Uint32Array[],
  ignored: number | undefined,
  columns: number = Math.max(1, ...samples.map(({ length }) => length - 1)),
): Inputs {
  const shape = [samples.length, columns];
  const inputs = { tokens: createInput('int64', shape), targets: createInput('int64', shape) };
  fill(inputs, samples, ignored);
  return inputs;
}

function sourceOf(material: StudyMaterial, init: Init, seed: string, from: number): SampleSource {
  const { batch, ignored } = init;
  let position = from;
  const exercises = material.exercises(seed, from);
  let grade: Grade | undefined;
  function sequences(): Uint32Array[] {
    position += batch;
    const ungraded = Array.from({ length: batch }, () => exercises.next().value);
    grade = (scores) => {
      for (const row of scores) {
        const exercise = ungraded.shift();
        if (row) exercise?.grade(row);
      }
    };
    return ungraded.map(({ sample }) => sample);
  }
  return {
    get position() {
      return position;
    },
    sequences,
    grader: () => grade,
    fill: (inputs) => fill(inputs, sequences(), ignored),
  };
}

function* quizBatches(
  material: StudyMaterial,
  { tokenizer, ignored }: Init,
  rows: number,
  columns?: number,
): Generator<EvaluationBatch> {
  const quiz = material.quiz();
  for (let first = 0; first < quiz.length; first += rows) {
    const samples = Array.from({ length: rows }, (_, row) => quiz[first + row] ?? new Uint32Array());
    const answers = samples.flatMap((sample) => [...sample].filter((token) => token < unlearned));
    const bytes = Buffer.byteLength(tokenizer.decode(answers));
    if (answers.length > 0)
      yield {
        inputs: inputsOfSamples(samples, ignored, columns),
        weight: answers.length,
        bytes,
        isQuiz: true,
      };
  }
}

export async function withStudyMaterial(data: RunData, init: Init): Promise<RunData> {
  const { paths, trainedOn = paths, tokenizer, context } = init;
  const trainingTokenizer = init.learnsPrompts ? withLearnedPrompts(tokenizer) : undefined;
  const study = paths.length > 0 ? await readStudy({ ...init, trainingTokenizer }) : undefined;
  const { material: own, obstacle, warnings } = study ?? {};
  async function materialFor(request: EvaluationRequest): Promise<StudyMaterial | undefined> {
    const { data: files, part } = request;
    if (part !== 'held-out' || (files && !shareFiles(files, trainedOn))) return undefined;
    // Files that are gone must not keep the others from being measured.
    const whole = study ?? (await readStudy({ ...init, paths: trainedOn }).catch(() => undefined));
    if (!whole?.material) return undefined;
    const some = files && (await readStudy({ ...init, ...textSettingsOf(request), paths: files }));
    return some?.material ?? whole.material;
  }
  const batches: RunData['batches'] = async (request) => {
    const material = await materialFor(request);
    return material
      ? quizBatches(material, init, request.batch, request.isPadded ? context : undefined)
      : data.batches(request);
  };
  const examples: RunData['examples'] = async (request, order) => {
    const material = await materialFor(request);
    const none = { trained: [], waiting: [], heldOut: [], conversations: [] };
    if (!material) return data.examples?.(request, order) ?? none;
    const length = Math.min(examplesMax, material.passages + material.conversations);
    return { ...none, trained: Array.from({ length }, (_, at) => material.sampleAt(order.seed, at)) };
  };
  const measured = { ...data, batches, examples };
  const { report } = data;
  if (!report?.training) return measured;
  const { training } = report;
  if (obstacle)
    return { ...measured, report: { ...report, training: { ...training, studyObstacle: obstacle } } };
  if (!own) return measured;
  return {
    ...measured,
    source: ({ seed, position }) => sourceOf(own, init, seed, position),
    tokenFile() {
      const file = data.tokenFile?.();
      return file && { ...file, samples: 'given' };
    },
    report: {
      ...report,
      training: {
        ...reportAsStudied(training, own),
        studiedFiles: own.files,
        ...(warnings?.length && { studyWarnings: warnings }),
      },
    },
  };
}
