/** An auditor's way from a link's first run to the newest one, by the successions that peers pass on. */
import { type Cid, encodeCbor, type PeerId, type RunConfig } from '@murmuration/base';
import type { Network, Notices } from '@murmuration/network';
import { type Succession, Successions, successionIn } from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import { verifySignature } from '@murmuration/store';
import { noticeTargetsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';

export class RemoteChain {
  readonly #heard = new Map<PeerId, readonly Succession[]>();
  /** Those that were followed. */
  readonly successions: Uint8Array[] = [];

  readonly notices: Notices = {
    list: () => [],
    take: (from, notices) => {
      if (this.#heard.size < noticeTargetsMax)
        this.#heard.set(
          from,
          notices.flatMap((notice) => successionIn(notice) ?? []),
        );
      return true;
    },
  };

  /** The oldest first. `linked` decides between rival amendments. Throws `PeerError` `bad-amendment`. */
  async follow(
    origin: Cid,
    linked: Cid | undefined,
    network: Network,
    settingsOf: (runId: Cid) => Promise<RunConfig>,
  ): Promise<readonly NamedRun[]> {
    const runs: NamedRun[] = [];
    for (let runId: Cid | undefined = linked ?? origin; runId; runId = runs[0]?.run.follows?.run)
      runs.unshift({ runId, run: await settingsOf(runId) });
    if (runs[0]?.runId !== origin) throw badChain(`run ${linked} does not continue run ${origin}`);
    await Promise.allSettled(
      network
        .connected()
        .slice(0, noticeTargetsMax)
        .map((peer) => network.exchangeNotices(peer)),
    );
    for (const named of runs) {
      const known = new Successions({ ...named, verify: verifySignature });
      for (const succession of [...this.#heard.values()].flat()) known.take(succession);
      this.successions.push(...known.complete.map((succession) => encodeCbor(succession)));
      const [next, rival] = known.complete;
      if (!next || named !== runs.at(-1)) continue;
      if (rival)
        throw badChain(`the founders signed two amendments, ${next.successor} and ${rival.successor}`);
      if (next.secret !== (named.run.follows?.secret ?? null))
        throw badChain(`the founders replaced its secret after round ${next.height}`);
      const run = await settingsOf(next.successor);
      if (run.follows?.run !== named.runId)
        throw badChain(`run ${next.successor} does not continue run ${named.runId}`);
      runs.push({ runId: next.successor, run });
    }
    return runs;
  }
}

const badChain = (problem: string): PeerError =>
  new PeerError(`Cannot follow the link: ${problem}. Ask a founder for the current link.`, {
    code: 'bad-amendment',
  });
