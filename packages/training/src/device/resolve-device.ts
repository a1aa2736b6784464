/**
 * Which device an engine trains on. A device counts when onnxruntime has its backend and a process of its own got the
 * right products of matrices from it; `auto` also wants them faster than the CPU's, which a driver that only imitates a
 * graphics processor is not. The run's own step decides after that (check-device.ts).
 */

import { availableParallelism, cpus } from 'node:os';
import { acceleratorNames } from '@murmuration/base';
import { deviceSpeedMin, trialSizes } from '../defaults.ts';
import { plainCause } from '../runtime/device-error.ts';
import type { AcceleratorName, DeviceChoice, DeviceWish, TrialResult } from '../runtime/devices.ts';
import { loadRuntime } from '../runtime/load-runtime.ts';
import { hasGraphics, runTrial } from './trial-process.ts';

/** What a choice depends on. */
export interface DeviceFacts {
  /** Names of the backends that onnxruntime was built with. */
  readonly backends: readonly string[];
  /** Whether the system shows any graphics device at all. */
  readonly hasGraphics: boolean;
  /** Tries a device in a process of its own with matrices of so many rows. */
  attempt(device: AcceleratorName, size: number): Promise<TrialResult>;
}

/** The facts of this machine. */
const factsHere = async (): Promise<DeviceFacts> => ({
  backends: (await loadRuntime()).listSupportedBackends().map(({ name }) => name),
  hasGraphics: hasGraphics(),
  attempt: (device, size) => runTrial<TrialResult>({ kind: 'products', device, size }),
});

/** Why a device does not start, and what helps where that is known. */
function startFailure(device: AcceleratorName, reason: string, unknown?: string): string {
  const library = /([\w.-]+): cannot open shared object/.exec(reason)?.[1];
  if (device === 'cuda' && (library || /load shared library/.test(reason)))
    return (
      `cuda failed to start${library ? ` without ${library}` : ''}: ` +
      'it needs CUDA 13, cuDNN 9, and the libraries that ONNXRUNTIME_NODE_INSTALL=true ' +
      'downloads (see docs/guides/gpus-and-clusters.md); --trainer torch needs only PyTorch'
    );
  return `${device} failed to start: ${plainCause(reason, unknown)}`;
}

async function best(facts: DeviceFacts): Promise<DeviceChoice> {
  const offered = acceleratorNames.filter((name) => facts.backends.includes(name));
  const refused: string[] = [];
  if (offered.length > 0 && !facts.hasGraphics) refused.push('no GPU found');
  for (const name of facts.hasGraphics ? offered : []) {
    const result = await facts.attempt(name, trialSizes.speed);
    if (result.kind === 'failed') refused.push(startFailure(name, result.reason));
    else if (result.speed < deviceSpeedMin)
      refused.push(`${name} multiplies matrices at ${result.speed.toFixed(2)} times the speed of the CPU`);
    else {
      const speed = `${name} multiplies matrices at ${result.speed.toFixed(1)} times the speed of the CPU`;
      return { wish: 'auto', name, reason: [speed, ...refused].join('; '), speed: result.speed };
    }
  }
  const none = `onnxruntime has no other backend on this system`;
  return { wish: 'auto', name: 'cpu', reason: refused.join('; ') || none };
}

/** Finds the device for a wish; what does not work becomes the CPU, with the reason. Throws only `no-runtime`. */
export async function resolveDevice(wish: DeviceWish, given?: DeviceFacts): Promise<DeviceChoice> {
  const facts = given ?? (await factsHere());
  if (wish === 'cpu') return { wish, name: 'cpu', reason: 'as requested' };
  if (wish === 'auto') return best(facts);
  if (!facts.backends.includes(wish))
    return {
      wish,
      name: 'cpu',
      reason: `onnxruntime has no ${wish} backend on this system (available: ${facts.backends.join(', ')})`,
    };
  const result = await facts.attempt(wish, trialSizes.start);
  return result.kind === 'failed'
    ? { wish, name: 'cpu', reason: startFailure(wish, result.reason) }
    : { wish, name: wish, reason: 'as requested' };
}

/**
 * `resolveDevice`, and lines for a bug report: the machine, and each device's speed or error, verbatim if its cause is
 * unknown. There are none without a GPU.
 */
export async function measureDevices(
  wish: DeviceWish,
  given?: DeviceFacts,
): Promise<DeviceChoice & { readonly measured: readonly string[] }> {
  const facts = given ?? (await factsHere());
  const results = new Map<AcceleratorName, TrialResult>();
  for (const name of acceleratorNames)
    if (facts.backends.includes(name) && facts.hasGraphics)
      results.set(name, await facts.attempt(name, trialSizes.speed));
  const lines = [...results].map(([name, result]) =>
    result.kind === 'failed'
      ? startFailure(name, result.reason, result.reason)
      : `${name}: ${result.gflops?.toFixed(1)} GFLOPS in float32, ${result.speed.toFixed(2)} times the speed of the CPU`,
  );
  const cpu = `cpu: ${cpus()[0]?.model}, ${availableParallelism()} threads, ${process.platform} ${process.arch}`;
  const known: DeviceFacts = { ...facts, attempt: async (name) => results.get(name) as TrialResult };
  const choice = await resolveDevice(wish, wish === 'auto' ? known : facts);
  return { ...choice, measured: lines.length > 0 ? [cpu, ...lines] : [] };
}
