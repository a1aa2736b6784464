import { totalmem } from 'node:os';
import { containerLimits } from './container-limits.ts';

/** How much memory there is for the programs on this machine, or in this container. */
export interface MachineMemory {
  readonly bytes: number;
  /** Whether a container or a service has less than the machine. */
  readonly isLimited: boolean;
}

/** The least of what Node and the control groups say; Node knows of other systems' limits, too. */
const leastLimit = (): number => {
  const { memoryBytes = 0 } = containerLimits();
  const constrained = process.constrainedMemory();
  return Math.min(memoryBytes || constrained, constrained || memoryBytes);
};

/** `constrained` is 0, or far more than there is, where nobody has set a limit. */
export function machineMemory(total: number = totalmem(), constrained: number = leastLimit()): MachineMemory {
  const isLimited = constrained > 0 && constrained < total;
  return { bytes: isLimited ? constrained : total, isLimited };
}

/**
 * Share of the machine's memory, or of its container's limit, that an engine may hold: beyond it the system would end
 * some process, perhaps another.
 */
export const memoryShareMax = 0.9;
