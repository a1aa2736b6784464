import { type System, thisSystem } from '@murmuration/system';
import type { Attachment, PeerScope } from '../running/attachment.ts';
import type { PeerLimits, UnenforcedLimit } from './peer-limits.ts';

type Probes = Pick<System, 'isOnBattery' | 'cpuMs' | 'memoryBytes'>;

/** Tries the probe of each limit that applies. */
export function unenforcedLimits(limits: PeerLimits, system: Probes = thisSystem): UnenforcedLimit[] {
  const probes = [
    ['battery', !limits.onBattery, () => system.isOnBattery()],
    ['idle', limits.whenIdle, () => system.cpuMs(process.pid)],
    ['memory', limits.memoryBytesMax, () => system.memoryBytes(process.pid)],
  ] as const;
  return probes.flatMap(([limit, applies, probe]) => {
    try {
      if (applies) probe();
      return [];
    } catch (error) {
      return [{ limit, cause: (error as Error).message }];
    }
  });
}

/** Warns once of each, at the start or when it is set, and lists them in the status. */
export function attachUnenforcedLimits(
  { limits, onEvent }: Pick<PeerScope, 'limits' | 'onEvent'>,
  system: Probes = thisSystem,
): Attachment {
  let unenforced: readonly UnenforcedLimit[] | undefined;
  function check(): void {
    const known = unenforced?.map(({ limit }) => limit);
    unenforced = unenforcedLimits(limits(), system);
    for (const each of unenforced)
      if (!known?.includes(each.limit)) onEvent({ kind: 'limit-unenforced', ...each });
  }
  return {
    look: () => unenforced ?? check(),
    onLimits: check,
    status: () => (unenforced?.length ? { unenforced } : undefined),
  };
}
