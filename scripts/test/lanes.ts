/**
 * Peers run in real time, each with processes of its own, so two files that start peers starve each other. They get one
 * lane for every two cores. The other lanes run pure tests, and a peer lane joins them when it has nothing left.
 */
export interface Queues {
  readonly peers: readonly string[];
  readonly pure: readonly string[];
}

export async function runInLanes(
  queues: Queues,
  cores: number,
  run: (file: string) => Promise<void>,
): Promise<void> {
  const [peers, pure] = [[...queues.peers], [...queues.pure]];
  const peerLanes = Math.max(1, Math.floor(cores / 2));
  const lane = async (_: unknown, index: number): Promise<void> => {
    const next = (): string | undefined => (index < peerLanes ? peers.shift() : undefined) ?? pure.shift();
    for (let file = next(); file !== undefined; file = next()) await run(file);
  };
  await Promise.all(Array.from({ length: cores }, lane));
}
