import { DigestError, originOf, type PeerId, publicKeyOf } from '@murmuration/base';
import { createInvitation, type InvitedRole, parseInvitation, signInvitation } from '@murmuration/protocol';
import { readStore } from '@murmuration/store';
import { badOption, notFounder, RunError } from '../errors.ts';
import { linkOf } from '../join/current-link.ts';
import { formatRunLink } from '../join/link-url.ts';
import { parseRunLink } from '../join/parse-link.ts';
import { storedSettings } from '../run-of.ts';

/** The options of `invite`. */
export interface InviteOptions {
  /** Folder of a founder, or of any member of a run with pools; its peer may be running. */
  readonly directory: string;
  readonly guest: string;
  /**
   * Run link to put the invitation into; one that carries this guest's invitation gets one more signature. Absent: the
   * folder's own.
   */
  readonly link?: string;
  /** Last round at which the invitation may be used; absent: the run's last. */
  readonly expires?: number;
  /**
   * `member` (a founder's default) votes; the work of a `guest` is fetched before that of strangers. In a run with pools, a
   * `guest` is a volunteer outside the anonymous share.
   */
  readonly role?: InvitedRole;
  /** How often it may be used, default 1: a peer that has left may come back. */
  readonly uses?: number;
}

/** A run link that contains an invitation, and the invitation's signature count. */
export interface InvitedLink {
  readonly link: string;
  /** Founders who have signed, and how many must. */
  readonly signatures: number;
  readonly needed: number;
  /** In a run with pools: a member, or a volunteer that is invited to all pools or only to the signers'. */
  readonly invitedAs?: 'member' | 'volunteer' | 'own-volunteer';
}

/** A volunteer presents its invitation again and again, also after the run was extended or amended. */
const lastRoundMax: number = 2 ** 31;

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
  const { directory, guest, link, expires, uses = 1 } = options;
  const { knownEnd, lastStatus } = await import('@murmuration/peer');
  checkPeerId(guest);
  const given = link === undefined ? undefined : parseRunLink(link);
  return readStore(directory, async (store) => {
    const { invitation, ...place } = given ?? (await linkOf(store));
    const runId = place.amended ?? place.runId;
    if (store.runId !== runId)
      throw new RunError(
        `The link is for run ${runId}, but ${directory} belongs to ${store.runId ?? 'no run'}. Use the link that \`murmur link\` prints.`,
        { code: 'bad-link' },
      );
    const run = await storedSettings(store, runId);
    const { identity } = store;
    const isFounder = run?.founders.includes(identity.peer);
    const role = invitation
      ? parseInvitation(invitation).role
      : (options.role ?? (isFounder ? 'member' : 'guest'));
    const isVolunteer = run?.pools !== undefined && role === 'guest';
    if (isVolunteer && !isFounder && !lastStatus(store)?.roster?.includes(identity.peer))
      throw badOption(
        `Only a member can invite volunteers, and the peer of ${directory} is not one. Use a host's data directory.`,
      );
    if (!run || !(isFounder || isVolunteer))
      throw notFounder(`invite ${run?.pools ? 'members' : 'peers'}`, directory, identity.peer);
    const unsigned =
      invitation ??
      createInvitation({
        runId: isVolunteer ? originOf({ run, runId }) : runId,
        guest: guest as PeerId,
        role,
        expires: expires ?? (isVolunteer ? lastRoundMax : knownEnd(store, run).rounds),
        uses,
      });
    const earlier = parseInvitation(unsigned);
    if (earlier.guest !== guest)
      throw new RunError(`The link contains an invitation for ${earlier.guest}, not for ${guest}.`, {
        code: 'bad-link',
      });
    const signed = signInvitation(unsigned, identity.peer, (bytes) => identity.sign(bytes));
    const signatures = parseInvitation(signed).signatures.length;
    const volunteer = isFounder && signatures >= run.invitationSignatures ? 'volunteer' : 'own-volunteer';
    return {
      link: formatRunLink({ ...place, invitation: signed }),
      signatures,
      needed: isFounder ? run.invitationSignatures : 1,
      ...(run.pools && { invitedAs: isVolunteer ? volunteer : 'member' }),
    };
  });
}
