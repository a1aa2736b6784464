/**
 * Probes of the machine, or of the container that this process runs in: cores, memory, battery and CPU use.
 *
 * @example
 * const threads = isOnBattery() ? 1 : Math.ceil(machineCores());
 * const { bytes, isLimited } = machineMemory();
 */

export { machineCores } from './machine-cores.ts';
export { type MachineMemory, machineMemory, memoryShareMax } from './machine-memory.ts';
export { isOnBattery } from './on-battery.ts';
export { othersMs } from './processor-use.ts';
export { watchMemory } from './watch-memory.ts';
