import { EngineError, GiB, MiB, type RoleNeeds, roleNeeds, sizesOfRun, thisRelease } from '@murmuration/base';
import { machineRoom, misfitInWords, roleOf, savedConfig, shortfallOf } from '@murmuration/peer';
import { diskOf, folderBytes } from '@murmuration/store';
import { machineMemory, syncServiceOf } from '@murmuration/system';
import { isTorch, lookForPyTorch } from '@murmuration/trainer';
import { measureDevices } from '@murmuration/training';
import { runOf } from '../run-of.ts';
import type { Folder, MachineDiagnosis } from './diagnosis.ts';

/** Below this a peer soon fails to save what it must; below the other one it lacks room for snapshots and deltas. */
const freeBytesMin: number = 256 * MiB;
const freeBytesGood: number = 2 * GiB;

/** What a peer in this folder has to work with. */
export async function lookAtMachine(
  directory: string,
  folder: Folder | undefined,
): Promise<MachineDiagnosis> {
  const { status } = folder?.last ?? {};
  const { tokensPerSecond = 0, unit = 'tokens' } = status ?? {};
  const fit = await fitOf(directory, folder);
  return {
    version: { verdict: 'good', murmur: thisRelease.version, node: process.versions.node },
    disk: lookAtDisk(directory, fit),
    memory: lookAtMemory(fit),
    device: await lookAtDevice(folder),
    pytorch: await lookAtPyTorch(folder),
    ...(tokensPerSecond > 0 && { speed: { perSecond: tokensPerSecond, unit } }),
  };
}

/** What the folder's peer needs in its role, and what the machine lacks of it. */
interface Fit {
  readonly needs: RoleNeeds;
  readonly lacks: 'memory' | 'disk' | undefined;
  readonly problem: string | undefined;
}

/** A peer that has never started is taken for one that trains. */
async function fitOf(directory: string, folder: Folder | undefined): Promise<Fit | undefined> {
  const { store } = folder ?? {};
  if (store?.runId === undefined || !store.hasBlob(store.runId)) return undefined;
  const sizes = sizesOfRun((await runOf(store)).run);
  const { data, role: wish = 'guest', trainer = null } = savedConfig(store);
  const role = data ? roleOf({ data, role: wish, trainer }) : 'training';
  const room = machineRoom(directory, folderBytes(directory));
  return {
    needs: roleNeeds(sizes, role),
    lacks: shortfallOf(sizes, role, room)?.of,
    problem: misfitInWords(sizes, role, room),
  };
}

function lookAtDisk(directory: string, fit: Fit | undefined): MachineDiagnosis['disk'] {
  const syncService = syncServiceOf(directory);
  const disk = {
    ...diskOf(directory),
    ...(syncService && { syncService }),
    ...(fit && { neededBytes: fit.needs.diskBytes }),
  };
  if (fit?.lacks === 'disk' && fit.problem) return { verdict: 'bad', ...disk, problem: fit.problem };
  if (disk.networkDrive !== undefined || disk.freeBytes < freeBytesMin) return { verdict: 'bad', ...disk };
  return { verdict: syncService || disk.freeBytes < freeBytesGood ? 'poor' : 'good', ...disk };
}

function lookAtMemory(fit: Fit | undefined): MachineDiagnosis['memory'] {
  const memory = { ...machineMemory(), ...(fit && { neededBytes: fit.needs.memoryBytesMin }) };
  if (fit?.lacks === 'memory' && fit.problem) return { verdict: 'bad', ...memory, problem: fit.problem };
  return { verdict: 'good', ...memory };
}

async function lookAtDevice(folder: Folder | undefined): Promise<MachineDiagnosis['device']> {
  const inUse = folder?.isRunning ? folder.last?.status.device : undefined;
  try {
    const wish = (folder && savedConfig(folder.store).device) ?? 'auto';
    const { measured, ...found } = await measureDevices(wish);
    const { name, reason } = inUse ?? found;
    return { verdict: 'good', name, reason, measured };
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
