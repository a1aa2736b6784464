/** What each GPU backend does on this machine, in lines for a bug report. */
import { mkdtempSync } from 'node:fs';
import { availableParallelism, cpus, homedir, release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { acceleratorNames, thisRelease } from '@murmuration/base';
import { type GraphicsCard, removeTree } from '@murmuration/system';
import { trialSizes, trialTimeoutMs } from '../defaults.ts';
import {
  type AcceleratorName,
  type DeviceChoice,
  type DeviceWish,
  oneLine,
  type StepResult,
  type TrialResult,
} from '../runtime/devices.ts';
import { runtime } from '../runtime/load-runtime.ts';
import { type DeviceFacts, factsHere, resolveDevice, speedInWords, startFailure } from './resolve-device.ts';
import { findCards, runTrial } from './trial-process.ts';

interface ReportTrials {
  cards(): Promise<readonly GraphicsCard[]>;
  step(device: Pick<DeviceChoice, 'name' | 'adapter'>): Promise<StepResult>;
}

const trialsHere: ReportTrials = {
  cards: () => findCards(trialTimeoutMs),
  async step(device) {
    let folder: string | undefined;
    try {
      folder = mkdtempSync(join(tmpdir(), 'murmuration-profile-'));
      return await runTrial<StepResult>({ kind: 'step', device, folder });
    } catch (error) {
      return { kind: 'failed', reason: (error as Error).message };
    } finally {
      if (folder) removeTree(folder);
    }
  },
};

function cardInWords({ name, kind, memoryBytes, driver }: GraphicsCard): string {
  const facts = [kind, memoryBytes && `${(memoryBytes / 1e9).toFixed(1)} GB`, driver && `driver ${driver}`];
  return `gpu: ${name}, ${facts.filter(Boolean).join(', ')}`;
}

function stepInWords(name: AcceleratorName, step: StepResult): readonly string[] {
  if (step.kind === 'failed') return [`${name}: a LoRA step of a test model failed: ${oneLine(step.reason)}`];
  const [here, onCpu] = [step.stepMs.toFixed(0), step.cpuStepMs.toFixed(0)];
  return [
    `${name}: a LoRA step of a test model gives the CPU's gradient, in ${here} ms (CPU: ${onCpu} ms)`,
    `${name} leaves to the CPU some nodes of: ${step.operatorsOnCpu.join(', ') || 'no operator'}`,
  ];
}

async function backendInWords(
  name: AcceleratorName,
  result: TrialResult,
  trials: ReportTrials,
): Promise<readonly string[]> {
  if (result.kind === 'failed') return [startFailure(name, result.reason, result.reason)];
  const { gflops, speed, adapter } = result;
  return [
    `${name}: ${gflops?.toFixed(1)} GFLOPS in float32, ${speedInWords(speed)} times the speed of the CPU` +
      (adapter === undefined ? '' : `, on adapter ${adapter}`),
    ...stepInWords(name, await trials.step({ name, ...(adapter !== undefined && { adapter }) })),
  ];
}

/** A driver's message may have a path with the user's name. */
const withoutHome = (line: string): string => (homedir().length > 1 ? line.replaceAll(homedir(), '~') : line);

/**
 * `resolveDevice`, and the lines: the machine, versions, and each backend's results or its error, verbatim if its cause is
 * unknown.
 */
export async function measureDevices(
  wish: DeviceWish,
  given?: DeviceFacts,
  trials: ReportTrials = trialsHere,
): Promise<DeviceChoice & { readonly measured: readonly string[] }> {
  const facts = given ?? (await factsHere(wish));
  const results = new Map<AcceleratorName, TrialResult>();
  for (const name of acceleratorNames)
    if (facts.backends.includes(name) && facts.hasGraphics)
      results.set(name, await facts.attempt(name, trialSizes.speed));
  const known: DeviceFacts = { ...facts, attempt: async (name) => results.get(name) as TrialResult };
  const choice = await resolveDevice(wish, wish === 'auto' ? known : facts);
  const { platform, arch, versions } = process;
  const lines = [
    `murmur ${thisRelease.version}, onnxruntime ${runtime().env.versions.common}, Node ${versions.node}`,
    `cpu: ${cpus()[0]?.model}, ${availableParallelism()} threads, ${platform} ${release()} ${arch}`,
    ...(await trials.cards()).map(cardInWords),
  ];
  for (const [name, result] of results) lines.push(...(await backendInWords(name, result, trials)));
  return { ...choice, reason: withoutHome(choice.reason), measured: lines.map(withoutHome) };
}
