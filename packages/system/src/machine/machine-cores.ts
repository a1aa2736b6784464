import { containerLimits } from './container-limits.ts';

/** How many cores there are for the programs on this machine, or in this container; 1.5 for one and half of another. */
export const machineCores = (
  all: number = navigator.hardwareConcurrency,
  { cores }: Pick<ReturnType<typeof containerLimits>, 'cores'> = containerLimits(),
): number => Math.min(all, cores ?? all);
