/** For our other packages only: any release may change these. */
export { readPoolReply } from './pool/messages.ts';
export type { HostPorts, PoolSummary, VolunteerPorts, VolunteerStatus } from './pool/ports.ts';
