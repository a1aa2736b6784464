/**
 * Peers run in real time, each with processes of its own, so two files that start peers starve each other. They get one
 * lane for every two cores. The other lanes run pure tests, and a peer lane joins them when it has nothing left.
 */
export interface Queues<Job> {
  readonly peers: readonly Job[];
  readonly pure: readonly Job[];
}

export async function runInLanes<Job>(
  queues: Queues<Job>,
  cores: number,
  run: (job: Job) => Promise<void>,
): Promise<void> {
  const [peers, pure] = [[...queues.peers], [...queues.pure]];
  const peerLanes = Math.max(1, Math.floor(cores / 2));
  const lane = async (_: unknown, index: number): Promise<void> => {
    const next = (): Job | undefined => (index < peerLanes ? peers.shift() : undefined) ?? pure.shift();
    for (let job = next(); job !== undefined; job = next()) await run(job);
  };
  await Promise.all(Array.from({ length: cores }, lane));
}
