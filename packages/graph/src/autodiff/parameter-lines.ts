/** Lines through the values of one parameter, or of several at once: how they are drawn, and what is on them. */
import { createRandom } from '@murmuration/base';
import type { Model, Tensor } from '../onnx/model.ts';
import { pruneModel } from '../onnx/prune.ts';
import type { Line } from './compare-line.ts';
import { AutodiffError, badRequest } from './errors.ts';
import { gradientName } from './request.ts';

/** Runs a model on inputs by name and gives its outputs by name, as floats: all, or at least those that are wanted. */
export type RunModel = (
  model: Model,
  feeds: Readonly<Record<string, Tensor>>,
  wanted?: readonly string[],
) => Promise<Readonly<Record<string, Float32Array | Float64Array>>>;

export type Values = Float32Array | Float64Array;

/** A parameter at the point. */
export interface Subject {
  readonly parameter: string;
  readonly values: Values;
  readonly gradient: Values;
  readonly norm: number;
  /** How far it is moved at most, unless its gradient is small. */
  readonly reach: number;
}

/** How a line leads through one parameter's values: its end is `length` times `direction` away. */
export interface Course {
  readonly subject: Subject;
  readonly direction: Values;
  readonly length: number;
  /** The same distance as a norm. */
  readonly distance: number;
}

export function normOf(values: Values): number {
  let sum = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    sum += value * value;
  }
  return Math.sqrt(sum);
}

function productOf(left: Values, right: Values): number {
  let sum = 0;
  for (let i = 0; i < left.length; i++) sum += (left[i] as number) * (right[i] as number);
  return sum;
}

const blankLike = (values: Values): Values =>
  values instanceof Float32Array ? new Float32Array(values.length) : new Float64Array(values.length);

/** Along the gradient, where the loss is steepest. */
export const ownCourse = (subject: Subject, distance: number): Course => ({
  subject,
  direction: subject.gradient,
  length: distance / subject.norm,
  distance,
});

/** Halfway between a random direction and the gradient; where that is zero, equal numbers. */
export function drawnCourse(subject: Subject, distance: number, seed: string): Course {
  const { gradient, norm, parameter } = subject;
  const random = createRandom(`${seed}/${parameter}`);
  const direction = gradient.slice();
  const equal = Math.sqrt(1 / gradient.length);
  // Uniform numbers in [-1, 1) have a norm of about √(n/3).
  const scale = Math.sqrt(3) * equal;
  for (let i = 0; i < direction.length; i++)
    direction[i] = scale * (2 * random.unit() - 1) + (norm === 0 ? equal : (gradient[i] as number) / norm);
  return { subject, direction, length: distance / normOf(direction), distance };
}

/** A parameter's values among the inputs. Throws `AutodiffError` `bad-request` where there are none. */
export function pointOf(inputs: Readonly<Record<string, Tensor>>, parameter: string): Values {
  const data = inputs[parameter]?.data;
  if (data instanceof Float32Array || data instanceof Float64Array) return data;
  throw badRequest(`parameter ${parameter}: expected float values among the inputs, got none`, { parameter });
}

/** A parameter's gradient among the outputs. Throws `AutodiffError` `wrong-gradient` for another number of values. */
export function gradientOf(
  found: Awaited<ReturnType<RunModel>>,
  { parameter, values }: Pick<Subject, 'parameter' | 'values'>,
): Values {
  const gradient = found[gradientName(parameter)];
  if (gradient?.length === values.length) return gradient;
  throw new AutodiffError(
    `gradient of ${parameter}: expected ${values.length} values, got ${gradient?.length ?? 'none'}`,
    { code: 'wrong-gradient', parameter },
  );
}

/** What lines need: the training graph, its inputs at the point, and the loss there. */
export interface Ground {
  readonly training: Model;
  readonly inputs: Readonly<Record<string, Tensor>>;
  readonly loss: string;
  readonly start: number;
  readonly run: RunModel;
}

/** Draws lines; a loss without a slope is asked of a graph without the backward part. */
export function createLines({ training, inputs, loss, start, run }: Ground) {
  const forward = pruneModel(training, [loss]);
  return (courses: readonly Course[]): Line => {
    let moving: readonly Values[] = [];
    /** The values are written over at the next place: those of a large model are gigabytes. */
    const feedsAt = (by: number): Record<string, Tensor> => {
      if (moving.length === 0) moving = courses.map(({ subject }) => blankLike(subject.values));
      const feeds = { ...inputs };
      courses.forEach(({ subject: { parameter, values }, direction, length }, index) => {
        const data = moving[index] as Values;
        for (let i = 0; i < data.length; i++)
          data[i] = (values[i] as number) + by * length * (direction[i] as number);
        feeds[parameter] = { ...(inputs[parameter] as Tensor), data };
      });
      return feeds;
    };
    const slopeBy = (gradient: (subject: Subject) => Values): number =>
      courses.reduce(
        (sum, { subject, direction, length }) => sum + length * productOf(gradient(subject), direction),
        0,
      );
    return {
      start: { loss: start, slope: slopeBy(({ gradient }) => gradient) },
      steepness: courses.reduce((sum, { subject, distance }) => sum + subject.norm * distance, 0),
      lossAt: async (by) => (await run(forward, feedsAt(by), [loss]))[loss]?.[0] ?? Number.NaN,
      async placeAt(by) {
        const gradients = courses.map(({ subject }) => gradientName(subject.parameter));
        const outputs = await run(training, feedsAt(by), [loss, ...gradients]);
        const slope = slopeBy((subject) => gradientOf(outputs, subject));
        return { loss: outputs[loss]?.[0] ?? Number.NaN, slope };
      },
    };
  };
}
