/** All named scenarios, in the order in which they are listed. */

import { amendments } from './amendments.ts';
import { attackPlans } from './attacks.ts';
import { coordinators } from './coordinators.ts';
import { deceptions } from './deceptions.ts';
import { endings } from './endings.ts';
import { failures } from './failures.ts';
import { memberships } from './memberships.ts';
import { networks } from './networks.ts';
import { partitions } from './partitions.ts';
import type { Plan } from './plan.ts';
import { pools } from './pools.ts';
import { progress } from './progress.ts';
import { recoveries } from './recoveries.ts';
import { timeZones } from './time-zones.ts';
import { turns } from './turns.ts';

export const plans: readonly Plan[] = [
  ...networks,
  ...failures,
  ...partitions,
  ...recoveries,
  ...memberships,
  ...coordinators,
  ...timeZones,
  ...turns,
  ...pools,
  ...endings,
  ...amendments,
  ...deceptions,
  ...attackPlans,
  ...progress,
];

export const planOf = (name: string): Plan | undefined => plans.find((plan) => plan.name === name);
