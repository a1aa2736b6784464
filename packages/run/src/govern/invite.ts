import { DigestError, decodeRunConfig, type PeerId, publicKeyOf } from '@murmuration/base';
import { createInvitation, type InvitedRole, parseInvitation, signInvitation } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { linkOf } from '../join/current-link.ts';
import { formatRunLink } from '../join/link-url.ts';
import { parseRunLink } from '../join/parse-link.ts';

export interface InviteOptions {
  /** Folder of a founder; its peer may be running. */
  readonly directory: string;
  readonly guest: string;
  /**
   * Run link to put the invitation into; one that carries this guest's invitation gets one more signature. Absent: the
   * folder's own.
   */
  readonly link?: string;
  /** Last round at which the invitation may be used; absent: the run's last. */
  readonly expires?: number;
  /** `member` (the default) votes; the work of a `guest` is fetched before that of strangers. */
  readonly role?: InvitedRole;
  /** How often it may be used, default 1: a peer that has left may come back. */
  readonly uses?: number;
}

export interface InvitedLink {
  readonly link: string;
  /** Founders who have signed, and how many must. */
  readonly signatures: number;
  readonly needed: number;
}

function checkPeerId(guest: string): void {
  try {
    publicKeyOf(guest);
  } catch (cause) {
    if (!(cause instanceof DigestError)) throw cause;
    const remedy = 'Ask the peer for its id, which `murmur id` prints; a nickname does not identify a peer.';
    throw new DigestError(`${cause.message}. ${remedy}`, cause.facts, { cause });
  }
}

/** Signs (or countersigns) an invitation bound to one peer id, and puts it into the run link. */
export async function invite(options: InviteOptions): Promise<InvitedLink> {
  const { directory, guest, link, expires, role = 'member', uses = 1 } = options;
  const { knownEnd } = await import('@murmuration/peer');
  checkPeerId(guest);
  const given = link === undefined ? undefined : parseRunLink(link);
  const store = openStore({ directory, readOnly: true });
  try {
    const { invitation, ...place } = given ?? (await linkOf(store));
    const runId = place.amended ?? place.runId;
    if (store.runId !== runId)
      throw new RunError(
        `The link is for run ${runId}, but ${directory} belongs to ${store.runId ?? 'no run'}. Use the link that \`murmur link\` prints.`,
        { code: 'bad-link' },
      );
    const settings = await store.getBlob(runId);
    const run = settings && decodeRunConfig(settings);
    const { identity } = store;
    if (!run?.founders.includes(identity.peer))
      throw new RunError(
        `Only a founder can invite peers. ${directory} belongs to ${identity.peer}, which is not a founder. ` +
          "Use a founder's data directory.",
        { code: 'bad-option' },
      );
    const unsigned =
      invitation ??
      createInvitation({
        runId,
        guest: guest as PeerId,
        role,
        expires: expires ?? knownEnd(store, run).rounds,
        uses,
      });
    const earlier = parseInvitation(unsigned);
    if (earlier.guest !== guest)
      throw new RunError(`The link contains an invitation for ${earlier.guest}, not for ${guest}.`, {
        code: 'bad-link',
      });
    const signed = signInvitation(unsigned, identity.peer, (bytes) => identity.sign(bytes));
    return {
      link: formatRunLink({ ...place, invitation: signed }),
      signatures: parseInvitation(signed).signatures.length,
      needed: run.invitationSignatures,
    };
  } finally {
    store.close();
  }
}
