/**
 * Which device an engine trains on. A device counts when onnxruntime has its backend and a process of its own got the
 * right products of matrices from it; `auto` also wants them faster than the CPU's, which a driver that only imitates a
 * graphics processor is not. The run's own step decides after that (check-device.ts).
 */

import { acceleratorNames } from '@murmuration/base';
import { deviceSpeedMin, trialSizes } from '../defaults.ts';
import { plainCause } from '../runtime/device-error.ts';
import type { AcceleratorName, DeviceChoice, DeviceWish, TrialResult } from '../runtime/devices.ts';
import { loadRuntime } from '../runtime/load-runtime.ts';
import { hasGraphics, mayHaveNvidia, runTrial } from './trial-process.ts';

/** What a choice depends on. */
export interface DeviceFacts {
  /** Names of the backends that onnxruntime was built with. */
  readonly backends: readonly string[];
  /** Whether the system shows any graphics device at all. */
  readonly hasGraphics: boolean;
  /** Tries a device in a process of its own with matrices of so many rows. */
  attempt(device: AcceleratorName, size: number): Promise<TrialResult>;
}

/** The facts of this machine. Without an NVIDIA card, CUDA counts only if it is asked for. */
export const factsHere = async (wish: DeviceWish): Promise<DeviceFacts> => ({
  backends: (await loadRuntime())
    .listSupportedBackends()
    .map(({ name }) => name)
    .filter((name) => name !== 'cuda' || wish === 'cuda' || mayHaveNvidia()),
  hasGraphics: hasGraphics(),
  attempt: (device, size) => runTrial<TrialResult>({ kind: 'products', device, size }),
});

/** Why a device does not start, and what helps where that is known. */
export function startFailure(device: AcceleratorName, reason: string, unknown?: string): string {
  const library = /([\w.-]+): cannot open shared object/.exec(reason)?.[1];
  if (device === 'cuda' && (library || /load shared library/.test(reason)))
    return (
      `cuda failed to start${library ? ` without ${library}` : ''}: ` +
      'it needs CUDA 13, cuDNN 9, and the libraries that ONNXRUNTIME_NODE_INSTALL=true ' +
      'downloads (see docs/guides/gpus-and-clusters.md); --trainer torch needs only PyTorch'
    );
  return `${device} failed to start: ${plainCause(reason, unknown)}`;
}

export const speedInWords = (speed: number): string => (speed < 0.01 ? 'less than 0.01' : speed.toFixed(2));

/** There is always one. */
type Ranking = readonly [DeviceChoice, ...DeviceChoice[]];

async function fasterThanCpu(facts: DeviceFacts): Promise<Ranking> {
  const offered = acceleratorNames.filter((name) => facts.backends.includes(name));
  const refused: string[] = [];
  const passed: (DeviceChoice & { readonly speed: number })[] = [];
  if (offered.length > 0 && !facts.hasGraphics) refused.push('no GPU found');
  for (const name of facts.hasGraphics ? offered : []) {
    const result = await facts.attempt(name, trialSizes.speed);
    if (result.kind === 'failed') {
      refused.push(startFailure(name, result.reason));
      continue;
    }
    const { speed, adapter } = result;
    const isFaster = speed >= deviceSpeedMin;
    const reason = `${name} multiplies matrices at ${isFaster ? speed.toFixed(1) : speedInWords(speed)} times the speed of the CPU`;
    if (isFaster)
      passed.push({ wish: 'auto', name, reason, speed, ...(adapter !== undefined && { adapter }) });
    else refused.push(reason);
  }
  const [first, ...others] = passed.sort((left, right) => right.speed - left.speed);
  if (first) return [{ ...first, reason: [first.reason, ...refused].join('; ') }, ...others];
  const none = `onnxruntime has no other backend on this system`;
  return [{ wish: 'auto', name: 'cpu', reason: refused.join('; ') || none }];
}

/** All devices that suit a wish, the fastest at multiplying matrices first; else the CPU. Throws only `no-runtime`. */
export async function rankDevices(wish: DeviceWish, given?: DeviceFacts): Promise<Ranking> {
  const facts = given ?? (await factsHere(wish));
  if (wish === 'cpu') return [{ wish, name: 'cpu', reason: 'as requested' }];
  if (wish === 'auto') return fasterThanCpu(facts);
  if (!facts.backends.includes(wish)) {
    const reason = `onnxruntime has no ${wish} backend on this system (available: ${facts.backends.join(', ')})`;
    return [{ wish, name: 'cpu', reason }];
  }
  const result = await facts.attempt(wish, trialSizes.start);
  if (result.kind === 'failed') return [{ wish, name: 'cpu', reason: startFailure(wish, result.reason) }];
  const { adapter } = result;
  return [{ wish, name: wish, reason: 'as requested', ...(adapter !== undefined && { adapter }) }];
}

/** Finds the device for a wish; what does not work becomes the CPU, with the reason. Throws only `no-runtime`. */
export async function resolveDevice(wish: DeviceWish, given?: DeviceFacts): Promise<DeviceChoice> {
  return (await rankDevices(wish, given))[0];
}
