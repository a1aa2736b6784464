import { EngineError, GiB, MiB, thisRelease } from '@murmuration/base';
import { machineMemory } from '@murmuration/machine';
import { savedConfig } from '@murmuration/peer';
import { diskOf } from '@murmuration/store';
import { isTorch, lookForPyTorch } from '@murmuration/trainer';
import { resolveDevice } from '@murmuration/training';
import { runOf } from '../run-of.ts';
import type { Folder, MachineDiagnosis } from './diagnosis.ts';

/** Below this a peer soon fails to save what it must; below the other one it lacks room for snapshots and deltas. */
const freeBytesMin: number = 256 * MiB;
const freeBytesGood: number = 2 * GiB;
/**
 * What training holds of each parameter at least, as float32: common and local value, gradient, what no delta has said.
 */
const bytesPerParameterMin = 16;

/** What a peer in this folder has to work with. */
export async function lookAtMachine(
  directory: string,
  folder: Folder | undefined,
): Promise<MachineDiagnosis> {
  const { status } = folder?.last ?? {};
  const { tokensPerSecond = 0, unit = 'tokens' } = status ?? {};
  return {
    version: { verdict: 'good', murmur: thisRelease.version, node: process.versions.node },
    disk: lookAtDisk(directory),
    memory: await lookAtMemory(folder),
    device: await lookAtDevice(folder),
    pytorch: await lookAtPyTorch(folder),
    ...(tokensPerSecond > 0 && { speed: { perSecond: tokensPerSecond, unit } }),
  };
}

function lookAtDisk(directory: string): MachineDiagnosis['disk'] {
  const disk = diskOf(directory);
  if (disk.networkDrive !== undefined || disk.freeBytes < freeBytesMin) return { verdict: 'bad', ...disk };
  return { verdict: disk.freeBytes < freeBytesGood ? 'poor' : 'good', ...disk };
}

async function lookAtMemory(folder: Folder | undefined): Promise<MachineDiagnosis['memory']> {
  const memory = machineMemory();
  const { store } = folder ?? {};
  const hasSettings = store?.runId !== undefined && store.hasBlob(store.runId);
  if (!store || !hasSettings) return { verdict: 'good', ...memory };
  const neededBytes = bytesPerParameterMin * (await runOf(store)).run.initial.parameters;
  return { verdict: neededBytes > memory.bytes ? 'bad' : 'good', ...memory, neededBytes };
}

async function lookAtDevice(folder: Folder | undefined): Promise<MachineDiagnosis['device']> {
  const inUse = folder?.isRunning ? folder.last?.status.device : undefined;
  try {
    const wish = (folder && savedConfig(folder.store).device) ?? 'auto';
    const { name, reason } = inUse ?? (await resolveDevice(wish));
    return { verdict: 'good', name, reason };
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    return { verdict: 'bad', reason: error.message };
  }
}

/** Only a peer that trains with it needs it; one that launches it by another program may have it elsewhere. */
async function lookAtPyTorch(folder: Folder | undefined): Promise<NonNullable<MachineDiagnosis['pytorch']>> {
  const { trainer, launch } = (folder && savedConfig(folder.store)) ?? {};
  const found = await lookForPyTorch({ measures: true });
  const isNeeded = trainer != null && isTorch({ program: trainer }) && launch == null;
  return { verdict: found.kind !== 'found' && isNeeded ? 'bad' : 'good', ...found };
}
