/** A free identity that asks one host for a place and abuses it. Far back in the queue it falls silent. */
import { decodeCbor, encodeCbor, nameBlob, type PeerId, type Random } from '@murmuration/base';
import type { PoolReply, PoolRequest } from '@murmuration/session';
import { Cancellation } from '@murmuration/session';
import { rethrow } from '../errors.ts';
import type { Setting } from '../peers/setting.ts';
import type { abuses } from '../scenarios/crowd.ts';
import type { PoolNetwork } from './pool-network.ts';
import { randomDelta } from './random-delta.ts';

const positionMax = 16;
const claims = { steps: 2 ** 40, tokens: 2 ** 40 };

export function startSybil(
  id: PeerId,
  abuse: (typeof abuses)[number],
  setting: Setting,
  pools: PoolNetwork,
  random: Random,
): void {
  const { run, runId, world, genesis } = setting;
  const host = run.founders[random.below(run.founders.length)] as PeerId;
  let served: Uint8Array | undefined;
  const client = { id, uploadMs: 0, later: world.after, blobOf: () => served };
  const ask = (request: PoolRequest) => pools.ask(client, host, encodeCbor(request), new Cancellation());
  const offer = (): void => {
    const base = pools.watch.blocks.at(-1)?.id ?? genesis.stand.block;
    const bytes = randomDelta(setting, id, base, random).bytes.subarray(
      0,
      abuse === 'malformed' ? -1 : undefined,
    );
    const blobBytes = abuse === 'oversized' ? run.delta.blobBytesMax + 1 : bytes.length;
    served = abuse === 'endless' ? undefined : bytes;
    ask({ kind: 'offer', base, blob: nameBlob(bytes).cid, blobBytes, ...claims });
  };
  const poll = (): unknown =>
    ask({ kind: 'poll', run: runId }).then((bytes) => {
      const reply = decodeCbor(bytes as Uint8Array) as PoolReply;
      if (reply.kind === 'refused' || (reply.kind === 'queued' && reply.position > positionMax)) return;
      offer();
      world.after(pools.run.pools.roundMs / (abuse === 'frequent' ? 10 : 1), poll);
    }, rethrow);
  poll();
}
