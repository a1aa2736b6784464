/** The round loop of a peer. It has no platform: storage, transport, clock and the engine are handed in as ports. */
export { approvalMs, holdLeaseMs, successionExchangeMs } from './amendment/defaults.ts';
export { AmendmentFollower } from './amendment/follower.ts';
export type * from './amendment/ports.ts';
export { matchingSuccessor } from './amendment/successor.ts';
export { Cancellation } from './cancellation.ts';
export type { Clock } from './clock.ts';
export { syncEntriesMax } from './defaults.ts';
export { EngineLane } from './engine-lane.ts';
export { DownloadMeter, type DownloadReport } from './fetching/download-meter.ts';
export { retryDelayMs } from './fetching/fetch-until-served.ts';
export type { PoolHost } from './pool/host.ts';
export { type PoolReply, type PoolRequest, readPoolReply } from './pool/messages.ts';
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
export type {
  Download,
  EntriesRequest,
  Hooks,
  ParametersPort,
  Ports,
  Storage,
  TrainerPort,
  Transport,
} from './ports.ts';
export { RoundLoop, type RoundLoopInit } from './round-loop.ts';
export { Deferred, type Pending, Runner, type Task } from './task.ts';
