import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type RunConfig, runIdOf, second, vectorBytes } from '@murmuration/base';
import {
  betterThanLast,
  type Catalog,
  checkBestMayLeave,
  checkWay,
  hasHadPrivacy,
  type KnownKeeper,
  type ListedPart,
  measuredRounds,
} from '@murmuration/peer';
import { checkOffer, type Offer, partsMax, signOffer } from '@murmuration/protocol';
import {
  hashBytes,
  openSentBook,
  openStore,
  readStore,
  type Store,
  verifySignature,
} from '@murmuration/store';
import { proveUpTo } from '../audit/prove-share.ts';
import { badOption } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { openCommonModel } from '../use/open-model.ts';
import { type PartsAccess, type PartsPlace, waitFor, withParts } from './parts-access.ts';

/** The options of `offerPart`, which publishes or withdraws a part. */
export interface OfferOptions extends PartsPlace {
  /** Takes the part out of the model. The founder's key and `link` are enough. */
  readonly withdraw?: boolean | undefined;
  /** The round with the lowest validation loss instead of the newest. */
  readonly best?: boolean | undefined;
}

/** The result of `offerPart`: the offer, and the keepers that have received it. */
export interface Offered extends ListedPart {
  /** Other keepers that have received the statement, and those of them that have the weights. */
  readonly informed: number;
  readonly keepers: readonly Pick<KnownKeeper, 'peer' | 'nickname'>[];
  /** Whether this directory's peer is running, and so serves the part. */
  readonly isServed: boolean;
  /** Whether the part had not been offered before. */
  readonly isFirst?: boolean | undefined;
  /** An earlier round whose validation loss is clearly lower than that of the offered one. */
  readonly better?: { readonly round: number; readonly bitsPerByte: number } | undefined;
}

/** Keepers get so long to take the statement, and the weights after it, or after the last bytes that they downloaded. */
const patienceMs = { statement: 10 * second, weights: 3 * second };

function checkFounder({ partOf, founders, name }: RunConfig, { identity, directory }: Store): void {
  if (!partOf)
    throw badOption(
      `The run in ${directory} is not a part of a model. Create one with \`murmur part found\`.`,
    );
  if (!founders.includes(identity.peer))
    throw badOption(
      `Only a founder of ${name} can offer or withdraw it, and ${directory} belongs to a peer that joined. Ask the founder.`,
    );
}

/** The settings of the part that a directory's key has founded, from its offer. Throws `RunError` `bad-option`. */
async function foundedPart(catalog: Catalog, { identity, directory, runId }: Store): Promise<RunConfig> {
  const listed = catalog.parts().filter((part) => part.runId === (runId ?? part.runId));
  // A stranger's part can name any key as a founder.
  const signed = listed.filter(({ founder }) => founder === identity.peer);
  const founded: Offer[] = [];
  for (const part of signed.length > 0 ? signed : listed) {
    const bytes = await catalog.store.getBlob(part.offer);
    const offer = bytes && checkOffer(bytes, catalog.trunk, { hash: hashBytes, verify: verifySignature });
    if (offer?.run.founders.includes(identity.peer)) founded.push(offer);
  }
  const offered = founded.filter(({ state }) => state);
  const found = offered[0] ?? founded[0];
  if (found && offered.length <= 1) return found.run;
  throw badOption(
    found
      ? `Cannot choose a part: the key in ${directory} has founded ${offered.map(({ run }) => run.name).join(' and ')}. Run \`murmur join\` there with the link of one, and try again.`
      : `Nothing to withdraw: no keeper that is online has a part that the key in ${directory} has founded. Restore a backup of the founder, and pass the link of a running keeper.`,
  );
}

/** A withdrawal would publish a part that nobody knows of, and a full catalog would drop an offer. */
function checkFirstOffer(catalog: Catalog, run: RunConfig, withdraw: boolean | undefined): void {
  if (withdraw)
    throw badOption(
      `Nothing to withdraw: neither this directory nor a keeper that is online has an offer of ${run.name}.`,
    );
  if (catalog.parts().length >= partsMax)
    throw badOption(
      `Cannot offer ${run.name}: the model has reached its limit of ${partsMax} parts, withdrawn ones included. Create another model.`,
    );
}

function betterThan(store: Store, round: number): Offered['better'] {
  if (hasHadPrivacy(store)) return undefined;
  const better = betterThanLast(measuredRounds(store).filter((each) => each.round <= round));
  return better && { round: better.round, bitsPerByte: better.loss / Math.LN2 };
}

/** The newest or the best certified weights, with the proof and the loss that go with them. */
async function stateOf(
  store: Store,
  best: boolean | undefined,
): Promise<{ proof: Uint8Array; loss: number | null; weights: Uint8Array }> {
  const { directory } = store;
  const common = await openCommonModel(directory, { best });
  try {
    const { height, parameters } = common.newest();
    if (height === 0)
      throw badOption(
        `Nothing to offer yet: ${common.run.name} has no certified round. Let its peer train first.`,
      );
    const measured = hasHadPrivacy(store)
      ? undefined
      : measuredRounds(store).findLast(({ round }) => round <= height);
    const loss = measured && Math.round((1e6 * measured.loss) / Math.LN2);
    return {
      proof: await proveUpTo({ directory, height }),
      loss: Number.isSafeInteger(loss) ? (loss as number) : null,
      weights: vectorBytes(parameters),
    };
  } finally {
    common.close();
  }
}

async function spread(access: PartsAccess, part: ListedPart): Promise<Offered> {
  const informed = (): readonly KnownKeeper[] =>
    access.keepers().filter(({ offers }) => offers.includes(part.offer));
  const holding = (): readonly KnownKeeper[] => informed().filter(({ holds }) => holds.includes(part.offer));
  if (access.keepers().length > 0) await waitFor(() => informed().length > 0, patienceMs.statement);
  const isDone = (): boolean => informed().length === 0 || !part.state || holding().length > 0;
  for (let before = -1; !isDone() && before < access.servedBytes;) {
    before = access.servedBytes;
    await waitFor(isDone, patienceMs.weights);
  }
  const keepers = holding().map(({ peer, nickname }) => ({ peer, nickname }));
  return { ...part, informed: informed().length, keepers, isServed: access.isServed };
}

/**
 * As a founder of a part, signs its newest certified state as the one that the model has, or withdraws the part, and hands
 * that to the keepers that are online. The directory's peer may be running. Throws `RunError` `bad-option` for anybody
 * else, `PeerError` `forbidden` by the directory's policy, and as `PartsAccess.open`.
 */
export async function offerPart(options: OfferOptions): Promise<Offered> {
  const { directory, withdraw, best } = options;
  // A restored backup of the key has no ledger yet.
  if (withdraw && existsSync(join(directory, 'key')) && !existsSync(join(directory, 'ledger.sqlite')))
    openStore({ directory }).close();
  return readStore(directory, async (store) => {
    const hasSettings = store.runId !== undefined && store.hasBlob(store.runId);
    const own = withdraw && !hasSettings ? undefined : (await runOf(store)).run;
    if (own) checkFounder(own, store);
    if (!withdraw) checkWay(directory, 'export');
    if (best) checkBestMayLeave(directory);
    const { weights, ...said } = withdraw
      ? { proof: null, loss: null, weights: undefined }
      : await stateOf(store, best);
    return await withParts(options, { isAsked: true }, async (access) => {
      const { catalog } = access;
      const run = own ?? (await foundedPart(catalog, store));
      const runId = runIdOf(run);
      const last = catalog.parts().find((part) => part.runId === runId);
      if (!last) checkFirstOffer(catalog, run, withdraw);
      const number = Math.max(Date.now(), (last?.number ?? 0) + 1);
      const { identity } = store;
      const bytes = signOffer({ run, founder: identity.peer, number, ...said }, (message) =>
        identity.sign(message),
      );
      const part = catalog.check(bytes);
      const book = openSentBook(directory);
      book.noteSent({ kind: 'offer', name: part.offer, bytes: bytes.length, round: part.state?.round });
      book.close();
      await catalog.add([[part, bytes]], weights);
      return {
        ...(await spread(access, part)),
        isFirst: !last,
        better: part.state ? betterThan(store, part.state.round) : undefined,
      };
    });
  });
}
