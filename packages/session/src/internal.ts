/** For our other packages only: any release may change these. */

export { approvalMs, holdLeaseMs, successionExchangeMs } from './amendment/defaults.ts';
export { AmendmentFollower } from './amendment/follower.ts';
export type * from './amendment/ports.ts';
export { matchingSuccessor } from './amendment/successor.ts';
export { EngineLane } from './engine-lane.ts';
export type { PoolHost } from './pool/host.ts';
export type { PoolReply, PoolRequest } from './pool/messages.ts';
export { readPoolReply } from './pool/messages.ts';
export type {
  HostPorts,
  PooledDelta,
  PoolInit,
  PoolSummary,
  VolunteerPorts,
  VolunteerStatus,
} from './pool/ports.ts';
export { Register, type RegisteredVolunteer } from './pool/register.ts';
export { Volunteer } from './pool/volunteer.ts';
export { Runner, type Task } from './task.ts';
