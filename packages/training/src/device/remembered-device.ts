/** What `auto` has measured for a run on this machine. It is a cache: without it the devices are tried again. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, hostname } from 'node:os';
import { join } from 'node:path';
import { acceleratorNames, thisRelease } from '@murmuration/base';
import { makeFolder } from '@murmuration/system';
import { deviceChoiceMs } from '../defaults.ts';
import type { DeviceChoice } from '../runtime/devices.ts';
import type { TrainingInit } from '../training-init.ts';

type Conditions = Pick<
  TrainingInit,
  'directory' | 'runId' | 'threads' | 'memoryMaxBytes' | 'checkpointActivations'
>;

const pathOf = (directory: string): string => join(directory, 'device.json');

function keyOf({ runId, threads, memoryMaxBytes, checkpointActivations }: Conditions): string {
  const machine = [hostname(), cpus()[0]?.model, thisRelease.version];
  return hash('sha256', JSON.stringify([machine, runId, threads, memoryMaxBytes, checkpointActivations]));
}

interface Remembered {
  readonly key: string;
  readonly atMs: number;
  readonly choice: DeviceChoice;
  /** The other devices that were faster than the CPU, the fastest first. */
  readonly spares?: readonly DeviceChoice[];
}

function readRemembered(directory: string, ageMaxMs: number = deviceChoiceMs): Remembered | undefined {
  try {
    const found: Remembered = JSON.parse(readFileSync(pathOf(directory), 'utf8'));
    const isFresh = Math.abs(Date.now() - found.atMs) < ageMaxMs;
    const areKnown = [found.choice, ...(found.spares ?? [])].every(({ name }) =>
      ['cpu', ...acceleratorNames].includes(name),
    );
    return isFresh && areKnown ? found : undefined;
  } catch {
    return undefined;
  }
}

/** The choice in an engine's folder, under whichever conditions it was made. Nothing if it is old. */
export const latestDevice = (directory: string): DeviceChoice | undefined =>
  readRemembered(directory)?.choice;

/** Nothing if the choice is old, or was made under other conditions. */
export function rememberedDevice(conditions: Conditions): DeviceChoice | undefined {
  const found = readRemembered(conditions.directory);
  return found?.key === keyOf(conditions) ? found.choice : undefined;
}

/** What takes the place of the remembered device if that fails, also after more than a week of training. */
export function spareDevices(conditions: Conditions): readonly DeviceChoice[] {
  const found = readRemembered(conditions.directory, Number.POSITIVE_INFINITY);
  return (found?.key === keyOf(conditions) && found.spares) || [];
}

/** A device that was asked for by name is tried at every start. */
export function rememberDevice(
  conditions: Conditions,
  choice: DeviceChoice,
  spares: readonly DeviceChoice[] = [],
): void {
  if (choice.wish !== 'auto') return;
  try {
    makeFolder(conditions.directory, 0o700);
    const text = JSON.stringify({ key: keyOf(conditions), atMs: Date.now(), choice, spares });
    writeFileSync(pathOf(conditions.directory), text, { mode: 0o600 });
  } catch {
    // A full disk is reported where it matters.
  }
}
