/** A link names the first run of a chain, and the successor that was current when it was printed. */
import type { Cid, RunConfig } from '@murmuration/base';
import { nameSecret } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';
import { storedSuccessions } from '../ledger/stored-successions.ts';

const setting = 'linked-run';

export const hasRun = (store: Store, runId: Cid): boolean =>
  store.lineage().some((each) => each.runId === runId);

/** `secretBefore` returns if the link proves to be of another branch. */
interface Pin {
  readonly runId: Cid;
  readonly secretBefore?: readonly number[] | undefined;
}

/** Call it before the link's secret is stored. */
export function pinLinkedRun(store: Store, runId: Cid | undefined): void {
  if (runId === linkedRun(store)) return;
  const secretBefore = store.runSecret && [...store.runSecret];
  putJson(store, setting, runId && !hasRun(store, runId) ? ({ runId, secretBefore } satisfies Pin) : null);
}

/** The successor that the owner has joined, until the folder has reached it. */
export function linkedRun(store: Store): Cid | undefined {
  const runId = getJson<Pin | null>(store, setting)?.runId;
  return runId && !hasRun(store, runId) ? runId : undefined;
}

/** Whether the folder has the secret of this name. */
export const hasSecret = ({ runSecret }: Store, name: Cid | null): boolean =>
  name === null || (runSecret !== undefined && nameSecret(runSecret) === name);

/** Whether an amendment has chosen the folder's secret, which an earlier link must then not replace. */
export const hasAmendedSecret = (store: Store): boolean =>
  storedSuccessions(store).some(({ secret }) => secret !== null && hasSecret(store, secret));

/** The next run on the way to the linked one. Throws `PeerError` `bad-amendment` if that is on another branch. */
export async function nextTowards(
  linked: Cid,
  store: Store,
  settingsOf: (runId: Cid) => Promise<RunConfig>,
): Promise<Cid> {
  for (let runId: Cid | undefined = linked; runId;) {
    const before: Cid | undefined = (await settingsOf(runId)).follows?.run;
    if (before === store.runId) return runId;
    runId = before;
  }
  const { secretBefore } = getJson<Pin>(store, setting) ?? {};
  if (secretBefore) store.putRunSecret(Uint8Array.from(secretBefore));
  pinLinkedRun(store, undefined);
  throw new PeerError(
    `The link's run ${linked} does not continue run ${store.runId}, which ${store.directory} has followed. Join with another --store.`,
    { code: 'bad-amendment', linked },
  );
}
