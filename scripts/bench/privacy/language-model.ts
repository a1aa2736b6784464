/** The audit on the path of a real language model: the planner's recipe, a frozen A, int8 products, the public prefix and the cache. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addScaled, Cholesky, createRandom, dot } from '@murmuration/base';
import { encoderOf, inputsOfSamples, sizeInputs } from '@murmuration/datasets';
import { type Exchange, generalExchanges } from '../../../packages/recipe/src/study/general-exchanges.ts';
import { firstParameters } from '../../../packages/training/src/graph/first-weights.ts';
import { sequencesIn } from '../../../packages/training/src/graph/passes.ts';
import { hasFrozenA, movedRangesOf } from '../../../packages/training/src/graph/recipe-facts.ts';
import type { UnitSample } from '../../../packages/training/src/private/activation-cache.ts';
import { createSequenceGradients } from '../../../packages/training/src/private/sequence-gradients.ts';
import { writeTinyChatModel } from '../../../test/tiny-chat-model.ts';
import type { LabEngine } from '../../lab/engine.ts';
import { trainTeam } from '../../lab/team.ts';
import { turnsOf } from '../exchanges.ts';
import { type Audit, bestGuesses } from './audit-bound.ts';
import { audit, languageAudit } from './defaults.ts';

interface LanguageAudit extends Audit {
  /** The most that one more unit changed a sum before noise, in clipping norms. */
  readonly sensitivity: number;
  /** Parameters that changed, although they get no noise. */
  readonly thawed: number;
}

const { epsilon, canaries, context, rounds, neighbours, shape } = languageAudit;
/** Below the length of any canary's gradient. */
const unitNorm = 0.01;

function drawCanaries(text: string): Exchange[] {
  const [words, random] = [[...new Set(text.match(/[a-z]+/g))], createRandom('words')];
  const phrase = (): string => Array.from({ length: 3 }, () => words[random.below(words.length)]).join(' ');
  return Array.from({ length: canaries }, () => [phrase(), phrase()]);
}

/** Sums of clipped gradients at θ₀, with a cache of their own. */
async function openSums({
  init,
  opened,
}: LabEngine): Promise<(lot: readonly UnitSample[]) => Promise<Float32Array>> {
  const { runModel, packed } = opened;
  assert(packed && hasFrozenA(runModel.model), 'the planner chooses whitened adapters');
  const gradient = new Float32Array(runModel.layout.length);
  const gradients = await createSequenceGradients({
    ...opened,
    packed,
    unitNorm,
    optimizer: { gradient },
    trained: movedRangesOf(runModel),
    sizes: sizeInputs(runModel.inputs, 1, { tokens: [context], targets: [context] }),
    plannedUnits: canaries,
    threads: 1,
    noiseSeed: '',
    checkpointActivations: false,
  });
  gradients.parameters.set(firstParameters(init, runModel));
  return async (lot) => {
    await gradients.prepare();
    await gradients.sum(lot);
    return gradient.slice();
  };
}

/** The further unit comes first in each step, so that anything it leaves behind reaches the others. */
export async function sensitivityOf({ engine, samples }: Trained): Promise<number> {
  const lot = samples.slice(0, neighbours);
  const [withUnit, without] = [await openSums(engine), await openSums(engine)];
  const distances: number[] = [];
  for (const _ of ['cold cache', 'warm cache']) {
    const difference = await withUnit(lot);
    addScaled(difference, await without(lot.slice(1)), -1);
    distances.push(Math.sqrt(dot(difference, difference)) / unitNorm);
  }
  return Math.max(...distances);
}

/** Four running sums: with one, each addition waits for the last, and this is most of the audit. */
function quickDot(left: Float32Array, right: Float32Array): number {
  const rest = left.length % 4;
  let [a, b, c, d] = [dot(left.subarray(0, rest), right.subarray(0, rest)), 0, 0, 0];
  for (let at = rest; at < left.length; at += 4) {
    a += (left[at] as number) * (right[at] as number);
    b += (left[at + 1] as number) * (right[at + 1] as number);
    c += (left[at + 2] as number) * (right[at + 2] as number);
    d += (left[at + 3] as number) * (right[at + 3] as number);
  }
  return a + b + c + d;
}

/** The least-squares weights with which the gradients cause the change. */
function explain(change: Float32Array, gradients: readonly Float32Array[]): Float64Array {
  const gram = gradients.map((own, row) =>
    Float64Array.from(gradients.slice(0, row + 1), (other) => quickDot(own, other)),
  );
  return new Cholesky(gram).solve(Float64Array.from(gradients, (own) => -dot(own, change)));
}

interface Trained {
  readonly engine: LabEngine;
  /** The change of the parameters. */
  readonly moved: Float32Array;
  /** One for each canary. */
  readonly samples: readonly UnitSample[];
  readonly isIncluded: readonly boolean[];
}

/** Trains on a random half of the canaries. */
export async function trainOnCanaries(directory: string, roundsMax: number = rounds): Promise<Trained> {
  const [model, data] = [join(directory, 'model'), join(directory, 'canaries.jsonl')];
  const text = generalExchanges.flat().join(' ');
  await writeTinyChatModel(model, text, shape);
  const [exchanges, random] = [drawCanaries(text), createRandom('canaries')];
  const isIncluded = exchanges.map(() => random.below(2) === 1);
  const lines = exchanges.map((exchange) => JSON.stringify({ messages: turnsOf(exchange) }));
  writeFileSync(data, lines.filter((_, at) => isIncluded[at]).join('\n'));
  const privacy = { epsilon, delta: audit.delta, unit: 'document' };
  const { peers, parameters: moved } = await trainTeam({
    members: [{ index: 0, data: [data] }],
    request: { model, privacy, context, rounds, threads: 1, directory: join(directory, 'run') },
    seed: 0,
    roundsMax,
  });
  const engine = peers[0].own;
  const { runModel, tokenizer, packed: { ignored = -1 } = {} } = engine.opened;
  addScaled(moved, firstParameters(engine.init, runModel), -1);

  const encode = encoderOf({ tokenizer, context });
  const rows = inputsOfSamples(
    exchanges.map((exchange) => encode(turnsOf(exchange))),
    ignored,
    context,
  );
  const samples = sequencesIn(rows, ignored).map((sequence, unit) => ({ ...sequence, unit }));
  return { engine, moved, samples, isIncluded };
}

/** The auditor knows each canary's gradient, and ranks them by their share in the model's change: overall, and in each adapter. */
export async function guessCanaries({ engine, moved, samples, isIncluded }: Trained): Promise<Audit> {
  const sum = await openSums(engine);
  const gradients: Float32Array[] = [];
  for (const sample of samples) gradients.push(await sum([sample]));
  const scores = movedRangesOf(engine.opened.runModel).map(({ start, end }) =>
    explain(
      moved.subarray(start, end),
      gradients.map((gradient) => gradient.subarray(start, end)),
    ),
  );
  const overall = new Float64Array(canaries);
  for (const each of scores) addScaled(overall, each, 1);
  return bestGuesses([overall, ...scores], isIncluded, languageAudit.guessShares);
}

export function thawedIn({ engine, moved }: Trained): number {
  const noised = movedRangesOf(engine.opened.runModel);
  const isNoised = (at: number): boolean => noised.some(({ start, end }) => start <= at && at < end);
  return moved.filter((value, at) => value !== 0 && !isNoised(at)).length;
}

export async function auditLanguageModel(directory: string): Promise<LanguageAudit> {
  const trained = await trainOnCanaries(directory);
  return {
    ...(await guessCanaries(trained)),
    sensitivity: await sensitivityOf(trained),
    thawed: thawedIn(trained),
  };
}

/** Throws unless the guarantee holds. */
export function checkLanguageAudit({ sensitivity, thawed, lowerBound }: LanguageAudit): void {
  if (thawed > 0) throw new Error(`${thawed} frozen parameters of a language model have changed.`);
  if (!(sensitivity < 1.001))
    throw new Error(`One unit changes a language model's step by ${sensitivity.toFixed(2)} clipping norms.`);
  if (!(lowerBound < epsilon))
    throw new Error(`A language model with ε = ${epsilon} shows ε ≥ ${lowerBound.toFixed(2)}.`);
}
