/** Who signs openings: a founder by its folder, or a spare by its file. Each signs one of an epoch. */
import type { PeerId } from '@murmuration/base';
import { type Opening, openingName, parseOpening, signOpening } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { RunError } from '../errors.ts';

export interface Signer {
  readonly peer: PeerId;
  readonly isSpare: boolean;
  sign(message: Uint8Array): Uint8Array;
  /** What it has signed of the same epoch last, with the signatures from before. */
  earlier(opening: Opening): Opening | undefined;
  /** Durable when it returns. */
  note(opening: Opening, bytes: Uint8Array): void;
}

const signedKey = ({ opened }: Opening): string => `opening/${opened}`;

export const founderIn = (store: Store): Signer => ({
  peer: store.identity.peer,
  isSpare: false,
  sign: (message) => store.identity.sign(message),
  earlier(opening) {
    const bytes = store.getSetting(signedKey(opening));
    return bytes && parseOpening(bytes);
  },
  note: (opening, bytes) => store.putSetting(signedKey(opening), bytes),
});

/** The opening with a signature, which is noted before. */
export function signBy(signer: Signer, bytes: Uint8Array): Uint8Array {
  signer.note(parseOpening(bytes), bytes);
  return signOpening(bytes, signer.peer, signer.sign);
}

/** What a founder's folder knows of an earlier opening; a spare key alone knows nothing. */
export interface Ledger {
  /** Who has signed the new opening, or does now. */
  readonly signing: readonly PeerId[];
  isOnChain(earlier: Opening): boolean;
}

/**
 * Two openings of one epoch could be two histories: nobody signs the second, unless the run has overtaken the first.
 * Where a block above the first one's fork is final, that block and the first opening are two histories already; the
 * second opening goes on from that block, so it contradicts nothing that the block does not. A spare believes that
 * those founders only for whom it signed before: others may have one more block than they, and the run goes on there.
 * Returns the first one.
 */
export function checkOnce(signer: Signer, opening: Opening, ledger?: Ledger): Opening | undefined {
  const earlier = signer.earlier(opening);
  if (!earlier || openingName(earlier) === openingName(opening)) return undefined;
  const founders = earlier.signatures.map(({ peer }) => peer);
  const isOvertaken = ledger && earlier.height < opening.height && ledger.isOnChain(earlier);
  if (isOvertaken && (!signer.isSpare || founders.every((peer) => ledger.signing.includes(peer))))
    return earlier;
  const spareSigned = `The spare key has already signed a recovery statement for ${founders.join(', ')} after round ${earlier.height}.`;
  throw new RunError(
    signer.isSpare
      ? `${spareSigned} ${ledger ? 'Start this peer to follow that recovery.' : "If that recovery had no effect, sign with --store and that founder's data directory."}`
      : 'This founder has already signed another recovery statement in this membership epoch. ' +
          'Complete that one: a second one could fork the ledger.',
    { code: 'bad-option', signed: openingName(earlier) },
  );
}
