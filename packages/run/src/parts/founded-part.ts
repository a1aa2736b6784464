import type { RunConfig } from '@murmuration/base';
import type { Catalog } from '@murmuration/peer';
import { checkOffer, type Offer } from '@murmuration/protocol';
import { hashBytes, type Store, verifySignature } from '@murmuration/store';
import { badOption } from '../errors.ts';

/** The settings of the part that a directory's key has founded, from its offer. Throws `RunError` `bad-option`. */
export async function foundedPart(
  catalog: Catalog,
  { identity, directory, runId }: Store,
): Promise<RunConfig> {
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
