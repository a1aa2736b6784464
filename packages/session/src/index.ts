/** The round loop of a peer. It has no platform: storage, transport, clock and the engine are handed in as ports. */
export { Cancellation } from './cancellation.ts';
export type { Clock } from './clock.ts';
export { syncEntriesMax } from './defaults.ts';
export { DownloadMeter, type DownloadReport } from './fetching/download-meter.ts';
export { retryDelayMs } from './fetching/fetch-until-served.ts';
export type {
  BlobRequest,
  Download,
  EntriesRequest,
  Hooks,
  ParametersPort,
  Ports,
  Snapshot,
  Storage,
  TrainerPort,
  Transport,
} from './ports.ts';
export { RoundLoop, type RoundLoopInit } from './round-loop.ts';
export { Deferred, type Pending } from './task.ts';
