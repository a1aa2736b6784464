/**
 * Starts an engine's process on the best device that works. Each device gets a process of its own: only the end of a
 * process frees all that a driver holds.
 */
import type { EngineError } from '@murmuration/base';
import {
  type DeviceChoice,
  rankDevices,
  rememberDevice,
  rememberedDevice,
  spareDevices,
} from '@murmuration/training';
import type { EngineInit } from '../engine.ts';

interface Started {
  /** With the time of a step, if the process has measured it. */
  readonly device: DeviceChoice;
  close(): Promise<void>;
}

type Start<Process> = (device: DeviceChoice) => Promise<Process>;

/** Throws what is not the device's fault. */
function whyUnused({ name }: DeviceChoice, error: unknown): string {
  const { code, message } = error as EngineError;
  if (name === 'cpu' || !['engine-died', 'device-failed'].includes(code)) throw error;
  return code === 'engine-died' ? message : `${name} is not used: ${message}`;
}

/** The next fastest device in place of one that failed, or the CPU. `auto` remembers it. */
export function leaveDevice(init: EngineInit, device: DeviceChoice, error: unknown): DeviceChoice {
  const { wish, name } = device;
  const reason = whyUnused(device, error);
  const [next, ...spares] = wish === 'auto' ? spareDevices(init).filter((spare) => spare.name !== name) : [];
  const choice: DeviceChoice = next
    ? { ...next, reason: `${next.reason}; ${reason}` }
    : { wish, name: 'cpu', reason };
  rememberDevice(init, choice, spares);
  return choice;
}

const startOn = <Process>(init: EngineInit, device: DeviceChoice, start: Start<Process>): Promise<Process> =>
  start(device).catch((error: unknown) => startOn(init, leaveDevice(init, device, error), start));

/** Times the run's own step on each. The likely winner goes last, so that its process can stay. */
async function startOnFastest<Process extends Started>(
  init: EngineInit,
  candidates: readonly DeviceChoice[],
  start: Start<Process>,
): Promise<Process> {
  const timed: DeviceChoice[] = [];
  const refused: string[] = [];
  let last: Process | undefined;
  for (const candidate of candidates.toReversed()) {
    await last?.close().catch(() => undefined);
    last = await start(candidate).catch(
      (error: unknown) => void refused.unshift(whyUnused(candidate, error)),
    );
    if (last) timed.unshift(last.device);
  }
  const [best, ...spares] = timed.sort((left, right) => (left.stepMs ?? 0) - (right.stepMs ?? 0));
  const reason = [...(best ? [best.reason] : []), ...refused].join('; ');
  const choice: DeviceChoice = { wish: 'auto', name: 'cpu', ...best, reason };
  rememberDevice(init, choice, spares);
  if (last?.device.name === choice.name) return last;
  await last?.close().catch(() => undefined);
  return startOn(init, choice, start);
}

/** Why no device is tried. */
function whyOnCpu({ device = 'cpu', data, trainer, privacy, run }: EngineInit): string | undefined {
  if (data.length === 0) return 'not training';
  if (trainer) return 'an external trainer is in use';
  if (run.probe && (privacy || run.probe.adapters.length === 0)) return 'the frozen encoder runs on the CPU';
  return privacy && device !== 'cpu' ? 'DP-SGD steps run on the CPU' : undefined;
}

/** Throws what `start` throws on the CPU, or for another cause than the device. */
export async function startOnDevice<Process extends Started>(
  init: EngineInit,
  start: Start<Process>,
  rank: typeof rankDevices = rankDevices,
): Promise<Process> {
  const { device: wish = 'cpu' } = init;
  const reason = whyOnCpu(init);
  if (reason) return start({ wish, name: 'cpu', reason });
  const remembered = wish === 'auto' && rememberedDevice(init);
  if (remembered) return startOn(init, remembered, start);
  const ranked = await rank(wish);
  const [first] = ranked;
  return wish === 'auto' && first.name !== 'cpu'
    ? startOnFastest(init, ranked, start)
    : startOn(init, first, start);
}
