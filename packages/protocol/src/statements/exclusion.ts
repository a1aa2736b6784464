/**
 * Founders exclude an identity from a run, or readmit it, by signed statements outside of the ledger. Of each founder
 * the newest one about a peer counts. A peer is excluded while as many founders say so as an invitation needs
 * signatures: one in `crash` runs, a quorum of them where some may lie.
 */
import { decodeCbor, encodeCbor, type PeerId, runDigest } from '@murmuration/base';
import { exclusionsMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { Rules } from '../rules.ts';
import {
  digestField,
  peerField,
  positiveField,
  reading,
  readMap,
  signatureField,
  wordField,
} from './fields.ts';
import { signedBytes } from './signing.ts';

/** What a founder signs. */
export interface ExclusionTerms {
  /** Digest of the run's id. */
  readonly run: Uint8Array;
  readonly founder: PeerId;
  readonly peer: PeerId;
  readonly state: 'excluded' | 'readmitted';
  /** Of one founder's statements about one peer the highest counts. */
  readonly number: number;
}

export interface Exclusion extends ExclusionTerms {
  readonly signature: Uint8Array;
}

/** The canonical bytes of a signed statement. */
export const signExclusion = (terms: ExclusionTerms, sign: (message: Uint8Array) => Uint8Array): Uint8Array =>
  encodeCbor({ ...terms, signature: sign(signedBytes('exclusion', terms)) });

/** Reads a statement's structure. Throws `ProtocolError` `bad-exclusion`. */
export const parseExclusion = (bytes: Uint8Array): Exclusion =>
  reading('exclusion', 'bad-exclusion', () =>
    readMap(decodeCbor(bytes), 'exclusion', {
      run: digestField,
      founder: peerField,
      peer: peerField,
      state: (fields, key) => wordField(fields, key, ['excluded', 'readmitted']),
      number: positiveField,
      signature: signatureField,
    }),
  );

export interface ExclusionsInit extends Pick<Rules, 'run' | 'runId' | 'verify'> {}

interface Known {
  readonly exclusion: Exclusion;
  readonly bytes: Uint8Array;
}

/** All that is known of who is excluded from one run. */
export class Exclusions {
  readonly #init: ExclusionsInit;
  readonly #digest: Uint8Array;
  /** By peer, then by founder. */
  readonly #known = new Map<PeerId, Map<PeerId, Known>>();

  constructor(init: ExclusionsInit) {
    this.#init = init;
    this.#digest = runDigest(init.runId);
  }

  /**
   * Takes a statement; returns whether it says something new. Throws `ProtocolError` `bad-exclusion` for one that no
   * founder of this run made, or that is about a founder.
   */
  take(bytes: Uint8Array): boolean {
    const exclusion = parseExclusion(bytes);
    const { founder, peer, number } = exclusion;
    const ofPeer = this.#known.get(peer) ?? new Map<PeerId, Known>();
    const earlier = ofPeer.get(founder);
    if (earlier && earlier.exclusion.number >= number) return false;
    const problem = this.#problemOf(exclusion);
    if (problem) throw new ProtocolError(`exclusion ${problem}`, { code: 'bad-exclusion', founder, peer });
    if (!earlier && this.countOf(founder) >= this.countMax) return false;
    this.#known.set(peer, ofPeer.set(founder, { exclusion, bytes }));
    return true;
  }

  /** The statements that count, for others. */
  statements(): Uint8Array[] {
    return [...this.#known.values()].flatMap((ofPeer) => [...ofPeer.values()].map(({ bytes }) => bytes));
  }

  /** What one founder has said. */
  statementsOf(founder: PeerId): Uint8Array[] {
    return [...this.#known.values()].flatMap((ofPeer) => ofPeer.get(founder)?.bytes ?? []);
  }

  has(peer: PeerId): boolean {
    return this.foundersAgainst(peer).length >= this.#init.run.invitationSignatures;
  }

  peers(): PeerId[] {
    const inherited = this.#init.run.follows?.excluded ?? [];
    return [...new Set([...inherited, ...this.#known.keys()])].filter((peer) => this.has(peer));
  }

  /** An amendment excludes in the name of all founders. */
  foundersAgainst(peer: PeerId): PeerId[] {
    const { follows, founders } = this.#init.run;
    if (follows?.excluded.includes(peer))
      return founders.filter((founder) => this.lastOf(founder, peer)?.state !== 'readmitted');
    return [...(this.#known.get(peer) ?? [])]
      .filter(([, { exclusion }]) => exclusion.state === 'excluded')
      .map(([founder]) => founder);
  }

  /** What a founder said last about a peer. */
  lastOf(founder: PeerId, peer: PeerId): Exclusion | undefined {
    return this.#known.get(peer)?.get(founder)?.exclusion;
  }

  /** About how many peers a founder has said something. */
  countOf(founder: PeerId): number {
    return [...this.#known.values()].filter((ofPeer) => ofPeer.has(founder)).length;
  }

  /** About how many it may: the founders share the room. */
  get countMax(): number {
    return Math.floor(exclusionsMax / this.#init.run.founders.length);
  }

  #problemOf({ signature, ...terms }: Exclusion): string | undefined {
    const { founders } = this.#init.run;
    if (this.#digest.some((byte, index) => byte !== terms.run[index])) return 'from another run';
    if (!founders.includes(terms.founder)) return 'by a non-founder';
    if (founders.includes(terms.peer)) return 'of a founder';
    return this.#init.verify(terms.founder, signedBytes('exclusion', terms), signature)
      ? undefined
      : 'with an invalid signature';
  }
}
