/**
 * Probes of the machine, or of the container that this process runs in: cores, memory, battery and CPU use.
 *
 * @example
 * const threads = isOnBattery() ? 1 : Math.ceil(machineCores());
 * const { bytes, isLimited } = machineMemory();
 */
export { type GraphicsCard, graphicsCards } from './graphics-cards.ts';
export { machineCores } from './machine-cores.ts';
export { machineMemory, memoryShareMax } from './machine-memory.ts';
export { isOnBattery } from './on-battery.ts';
export { othersMs } from './processor-use.ts';
export { answerOf, type System } from './systems/system.ts';
export { thisSystem } from './systems/this-system.ts';
export { watchMemory } from './watch-memory.ts';
export { startWatchdog, type Watchdog } from './watchdog.ts';
