/**
 * Are a whole model's gradients right? A gradient says how steep the loss is along a line through the parameters'
 * values, and so does the loss itself (`compare-line.ts`). Lines through each parameter by itself check all. Where time
 * is limited, lines through many parameters at once come first, then parameters by themselves, at first one of each
 * kind, until time is over. What the loss alone does not settle waits for the others of its turn.
 */
import type { Model, Tensor } from '../onnx/model.ts';
import { compareGradients, compareLosses, isVisible, type Line } from './compare-line.ts';
import {
  checkTolerance,
  differenceTolerance,
  directionChange,
  directionStepMin,
  directionStepShare,
  directionStretch,
  drawnValuesMax,
  lossRounding,
} from './defaults.ts';
import { differentiate } from './differentiate.ts';
import { parameterKinds } from './parameter-kinds.ts';
import {
  type Course,
  createLines,
  drawnCourse,
  gradientOf,
  normOf,
  ownCourse,
  pointOf,
  type RunModel,
  type Subject,
} from './parameter-lines.ts';
import type { DifferentiateRequest } from './request.ts';

/** How a parameter's gradient compares with the loss's change along two lines; along one, for many values or one. */
export interface CheckedDirections {
  readonly parameter: string;
  /** The gradient's Euclidean norm. */
  readonly norm: number;
  /**
   * The difference between how the loss changes and what the gradients say, over the norm, without what float32's
   * rounding of the loss explains; on the line that the verdict is by.
   */
  readonly relativeError: number;
  /**
   * `no-gradient`: it is zero, or too small to be seen beside the loss's rounding. `uncertain`: it jumps so often near
   * the point (kinks) that what it adds up to cannot be told, or time was over before that was tried.
   */
  readonly verdict: 'agrees' | 'wrong' | 'uncertain' | 'no-gradient';
  /** Of an uncertain one: what kinks may add to the difference or hide of it, over the norm. None if time was over. */
  readonly unresolved?: number;
}

/** Parameters that were moved at once. */
export interface CheckedTogether {
  readonly parameters: readonly string[];
  /** The difference between how the loss changes and what the gradients say, over what they can add up to. */
  readonly relativeError: number;
  readonly verdict: 'agrees' | 'uncertain';
}

/** What was found until time was over. */
export interface SampledDirections {
  /** Of each parameter that was looked at by itself. */
  readonly gradients: readonly CheckedDirections[];
  /** The other parameters. */
  readonly unchecked: readonly string[];
  /** Lines through several parameters, unchecked ones among them. */
  readonly together: readonly CheckedTogether[];
}

/** How directions are sampled. */
export interface SampleDirectionsOptions extends Pick<DifferentiateRequest, 'loss' | 'parameters' | 'rules'> {
  /** What runs the models: this package computes nothing itself. */
  readonly run: RunModel;
  readonly seed?: string;
  /** The model's training graph and what it gave for these inputs, where that is known. */
  readonly first?: { readonly training: Model; readonly outputs: Awaited<ReturnType<RunModel>> };
  /** Asked before each run; the first no ends the check. Without it each parameter is checked by itself. */
  readonly mayRun?: () => boolean;
  /** Told how many parameters have been looked at by themselves. */
  readonly onProgress?: (checked: number) => void;
}

type Found = Omit<CheckedDirections, 'parameter' | 'norm'>;

/** In the order of how much they matter. */
const verdicts = ['wrong', 'uncertain', 'no-gradient', 'agrees'] as const;

function worse(left: Found, right: Found): Found {
  const order = verdicts.indexOf(left.verdict) - verdicts.indexOf(right.verdict);
  return order < 0 || (order === 0 && !(left.relativeError < right.relativeError)) ? left : right;
}

async function lookClosely(line: Line): Promise<Found> {
  const { relativeError, unresolved } = await compareGradients(line);
  if (relativeError + unresolved <= checkTolerance) return { relativeError, verdict: 'agrees' };
  return unresolved > 0
    ? { relativeError, verdict: 'uncertain', unresolved }
    : { relativeError, verdict: 'wrong' };
}

/** By the loss alone. */
const atFirstSight = (relativeError: number) =>
  ({ relativeError, verdict: relativeError <= checkTolerance ? 'agrees' : 'uncertain' }) as const;

/** How far a parameter is moved by itself; nowhere if that could not be seen. */
function distanceOf(subject: Subject, loss: number): number | undefined {
  return [subject.reach, directionStretch * subject.reach]
    .map((most) => Math.min(directionChange / subject.norm, most))
    .find((distance) => isVisible(loss, subject.norm * distance));
}

/** Each changes the loss as much as the others, if it reaches so far. */
const sharedCourses = (subjects: readonly Subject[]): readonly Course[] =>
  subjects.map((subject) =>
    ownCourse(subject, Math.min(directionChange / subjects.length / subject.norm, subject.reach)),
  );

/** The first one of each kind, then the last ones, then those between. */
function inTurns(kinds: readonly (readonly Subject[])[]): readonly (readonly Subject[])[] {
  const turns: Subject[][] = [];
  for (const kind of kinds)
    [...kind.slice(0, 1), ...kind.slice(1).toReversed()].forEach((subject, turn) => {
      turns[turn] = [...(turns[turn] ?? []), subject];
    });
  return turns;
}

/** What was found so far, and what the loss alone has not settled. */
function createFindings(onProgress: (checked: number) => void) {
  const found = new Map<string, Found>();
  const waiting = new Map<() => Line, { readonly parameter: string; readonly relativeError: number }>();
  const record = (parameter: string, each: Found): void => {
    const before = found.get(parameter);
    found.set(parameter, before ? worse(before, each) : each);
    onProgress(found.size);
  };
  /** Asks the gradients about the lines that wait, the newest first; one wrong line of a parameter is enough. */
  const settle = async (linesMax = waiting.size): Promise<void> => {
    for (const [draw, { parameter }] of [...waiting].toReversed().slice(0, linesMax)) {
      if (found.get(parameter)?.verdict !== 'wrong') record(parameter, await lookClosely(draw()));
      waiting.delete(draw);
    }
  };
  return {
    found,
    record,
    /** Asks the loss about a line through one parameter. */
    async look(parameter: string, draw: () => Line): Promise<void> {
      const { relativeError, isSteady } = await compareLosses(draw());
      if (relativeError <= differenceTolerance) {
        record(parameter, { relativeError, verdict: 'agrees' });
        return;
      }
      waiting.set(draw, { parameter, relativeError });
      if (isSteady) await settle(1);
    },
    settle,
    /** Says of the lines that still wait what the loss alone says. */
    leave(): void {
      for (const { parameter, relativeError } of waiting.values())
        record(parameter, atFirstSight(relativeError));
    },
  };
}

const timeIsOver = new Error('time is over');

/**
 * Checks a model's gradients at one point, given by `inputs` (parameters and all others), for as long as it may: two runs
 * of the forward graph per line where the loss is smooth, and at many kinks up to 168 of the training graph. Throws
 * `AutodiffError` `bad-request` for a parameter that is not among `inputs`, `wrong-gradient` for one of whose gradient
 * `run` gives another number of values, and what `differentiate` and `run` throw.
 */
export async function sampleDirections(
  model: Model,
  inputs: Readonly<Record<string, Tensor>>,
  options: SampleDirectionsOptions,
): Promise<SampledDirections> {
  const { loss, parameters, seed = 'directions', mayRun, onProgress = () => undefined } = options;
  const points = parameters.map((parameter) => ({ parameter, values: pointOf(inputs, parameter) }));
  const training = options.first?.training ?? differentiate(model, options);
  const outputs = options.first?.outputs ?? (await options.run(training, inputs));
  const start = outputs[loss]?.[0] ?? Number.NaN;
  const run: RunModel = async (...asked) => {
    if (mayRun?.() === false) throw timeIsOver;
    return options.run(...asked);
  };
  const lineThrough = createLines({ training, inputs, loss, start, run });
  const subjects = points.map((point): Subject => {
    const gradient = gradientOf(outputs, point);
    const reach = directionStepShare * normOf(point.values) + directionStepMin;
    return { ...point, gradient, norm: normOf(gradient), reach };
  });
  const { found, record, look, settle, leave } = createFindings(onProgress);
  const together: CheckedTogether[] = [];

  /** Gradients of zero: are they, if the loss does not change or another gradient on the way tells. */
  const lookAtZeros = async (zeros: readonly Subject[]): Promise<void> => {
    const line = lineThrough(zeros.map((subject) => drawnCourse(subject, subject.reach, seed)));
    const change = Math.abs((await line.lossAt(1)) - (await line.lossAt(-1)));
    const changes = change > 8 * lossRounding * Math.abs(start);
    if (changes && zeros.length > 1) {
      for (const zero of zeros) await lookAtZeros([zero]);
      return;
    }
    const isWrong = changes && (await line.placeAt(-1)).slope === 0 && (await line.placeAt(1)).slope === 0;
    const verdict = isWrong ? 'wrong' : 'no-gradient';
    for (const { parameter } of zeros) record(parameter, { relativeError: isWrong ? 1 : 0, verdict });
  };
  const lookAtAll = async (several: readonly Subject[]): Promise<boolean> => {
    if (several.length < 2) return true;
    const line = lineThrough(sharedCourses(several));
    if (!isVisible(start, line.steepness)) return true;
    const seen = atFirstSight((await compareLosses(line)).relativeError);
    together.push({ parameters: several.map(({ parameter }) => parameter), ...seen });
    onProgress(found.size);
    return seen.verdict === 'agrees';
  };
  const lookAtOne = async (subject: Subject, distance: number): Promise<void> => {
    const { parameter, values } = subject;
    await look(parameter, () => lineThrough([ownCourse(subject, distance)]));
    if (values.length > 1 && values.length <= drawnValuesMax)
      await look(parameter, () => lineThrough([drawnCourse(subject, distance, seed)]));
  };

  const steep = new Map<Subject, number>();
  const zeros: Subject[] = [];
  for (const subject of subjects) {
    const distance = distanceOf(subject, start);
    if (!Number.isFinite(subject.norm + start))
      record(subject.parameter, { relativeError: Number.NaN, verdict: 'wrong' });
    else if (subject.norm === 0) zeros.push(subject);
    else if (distance === undefined) record(subject.parameter, { relativeError: 0, verdict: 'no-gradient' });
    else steep.set(subject, distance);
  }
  onProgress(found.size);
  try {
    let kinds: readonly (readonly Subject[])[] = [...steep.keys()].map((subject) => [subject]);
    if (mayRun) {
      await lookAtAll([...steep.keys()]);
      const kindOf = parameterKinds(model, inputs, parameters);
      kinds = [...Map.groupBy(steep.keys(), ({ parameter }) => kindOf.get(parameter)).values()];
      const single = kinds.filter(({ length }) => length === 1).flat();
      const odd = new Set<Subject>();
      for (const group of [...kinds, single])
        if (!(await lookAtAll(group))) for (const subject of group) odd.add(subject);
      const oddFirst = ([subject]: readonly Subject[]): number => (subject && odd.has(subject) ? 0 : 1);
      kinds = kinds.toSorted((left, right) => oddFirst(left) - oddFirst(right));
    }
    if (zeros.length > 0) await lookAtZeros(zeros);
    for (const turn of inTurns(kinds)) {
      for (const subject of turn) await lookAtOne(subject, steep.get(subject) ?? 0);
      await settle();
    }
  } catch (error) {
    if (error !== timeIsOver) throw error;
    leave();
  }
  const unchecked = parameters.filter((parameter) => !found.has(parameter));
  return {
    gradients: subjects.flatMap(({ parameter, norm }) => {
      const each = found.get(parameter);
      return each ? [{ parameter, norm, ...each }] : [];
    }),
    unchecked,
    together: together.filter((line) => line.parameters.some((parameter) => unchecked.includes(parameter))),
  };
}
