/** Delivers a stopped peer's request not to be replayed. It opens only the network, so it needs no data and trains nothing. */
import { type Cid, type PeerId, runDigest } from '@murmuration/base';
import type { NetworkComponents } from '@murmuration/network';
import { signWithdrawal } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { equals } from 'uint8arrays/equals';
import { linkedRun } from './amendment/linked-run.ts';
import { sleep } from './clock.ts';
import { Admission } from './connecting/admission.ts';
import { openAtUsualPort } from './connecting/listen-addresses.ts';
import { visitorComponents } from './connecting/try-network.ts';
import { statusEveryMs, withdrawalStayMs } from './defaults.ts';
import { recordWithdrawal } from './memorizing/past-choices.ts';
import { parsePeerConfig, savedConfig } from './peer-config.ts';
import { PolicyWatch } from './policy/policy-watch.ts';
import { currentPorts } from './ports.ts';
import { networkInitOf } from './running/peer-network.ts';
import { SentNotes } from './sent/note-sent.ts';

/** Who has received a request not to be replayed. */
export interface Delivery {
  /** They have saved it, and forward it. */
  readonly confirmed: readonly PeerId[];
  /** They were reached, and have not saved it. Versions up to 0.8.0 never do. */
  readonly unconfirmed: readonly PeerId[];
}

export async function deliverWithdrawal(
  store: Store,
  runId: Cid,
  { waitMs, signal }: { readonly waitMs: number; readonly signal: AbortSignal },
): Promise<Delivery> {
  const { clock, createNetwork } = currentPorts();
  const config = parsePeerConfig({ ...savedConfig(store), directory: store.directory });
  recordWithdrawal(store);
  // Throws if the policy forbids these connections.
  new PolicyWatch(
    { runId: linkedRun(store) ?? runId, config, limits: undefined, linkedRun: () => undefined },
    store,
  );
  const origin = store.lineage()[0]?.runId ?? runId;
  const own = signWithdrawal(runDigest(origin), store.identity);
  const admission = new Admission({ allow: config.allow, store, onEvent: () => undefined });
  const [reached, confirmed] = [new Set<PeerId>(), new Set<PeerId>()];
  const components: NetworkComponents = {
    ...visitorComponents,
    admits: (peer) => admission.admits(peer),
    onSend: new SentNotes(store).note,
    notices: {
      list: () => [own],
      take(from, notices) {
        reached.add(from);
        if (notices.some((notice) => equals(notice, own))) confirmed.add(from);
        return true;
      },
    },
  };
  // It listens, since it may be the only peer that can be dialed.
  const init = { ...networkInitOf(config, store), runId: origin, secret: store.runSecret };
  const network = await openAtUsualPort(config.listen, store, (listen) =>
    createNetwork({ ...init, listen }, components),
  );
  try {
    for (let endMs = clock.now() + waitMs; clock.now() < endMs;) {
      for (const peer of reached.union(new Set(network.connected())).difference(confirmed))
        void network.exchangeNotices(peer).catch(() => undefined);
      await sleep(clock, statusEveryMs, signal);
      if (confirmed.size > 0) endMs = Math.min(endMs, clock.now() + withdrawalStayMs);
    }
  } finally {
    await network.stop();
  }
  return { confirmed: [...confirmed], unconfirmed: [...reached.difference(confirmed)] };
}
