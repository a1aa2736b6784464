/** Where inner steps can run, by the names that onnxruntime gives its backends. */
import type { acceleratorNames, deviceWishes } from '@murmuration/base';

/** A graphics processor or the like, by the interface through which onnxruntime uses it. */
export type AcceleratorName = (typeof acceleratorNames)[number];

/** Where inner steps run. */
export type DeviceName = AcceleratorName | 'cpu';

/** A device, or `auto`. */
export type DeviceWish = (typeof deviceWishes)[number];

/** The device that an engine trains on, and why it is that one. */
export interface DeviceChoice {
  readonly wish: DeviceWish;
  readonly name: DeviceName;
  /** One line. */
  readonly reason: string;
  /** How many times as fast as the CPU it multiplies matrices; absent unless that was measured. */
  readonly speed?: number;
  /** Milliseconds of a step of the run on random samples; absent unless that was measured. */
  readonly stepMs?: number;
  /** DirectML's index of the fastest GPU. */
  readonly adapter?: number;
}

/** Messages of drivers can be pages long. */
const reasonLengthMax = 300;

/** A message in one line; of a long one the beginning, up to a word's end. */
export function oneLine(text: string): string {
  const line = text.trim().replaceAll(/\s+/g, ' ');
  if (line.length <= reasonLengthMax) return line;
  const cut = line.slice(0, reasonLengthMax);
  return `${cut.slice(0, Math.max(cut.lastIndexOf(' '), reasonLengthMax / 2))} …`;
}

/** What a device did with the trial's products of matrices. */
export type TrialResult =
  /** How many times as fast as the CPU, and its own rate in GFLOPS. */
  | { readonly kind: 'ran'; readonly speed: number; readonly gflops?: number; readonly adapter?: number }
  | { readonly kind: 'failed'; readonly reason: string };

export type TrialFailure = Extract<TrialResult, { kind: 'failed' }>;

/** What a device did with steps of a test model. If it `ran`, its gradient was the CPU's. */
export type StepResult =
  | {
      readonly kind: 'ran';
      readonly stepMs: number;
      readonly cpuStepMs: number;
      readonly operatorsOnCpu: readonly string[];
    }
  | TrialFailure;
