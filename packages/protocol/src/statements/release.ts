/**
 * Founders sign certified states as releases, by signed statements outside of the ledger, with what members agreed on
 * about the run's evaluation sets. Of each founder the newest one about a height counts. A state is a release while as
 * many founders say so as an invitation needs signatures.
 */
import {
  type Cid,
  decodeCbor,
  encodeCbor,
  evaluationSetsMax,
  type PeerId,
  runDigest,
} from '@murmuration/base';
import { releasesMax, releaseTextBytesMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import { nameResults } from '../results.ts';
import type { Rules } from '../rules.ts';
import {
  cidField,
  digestField,
  integerField,
  integersField,
  peerField,
  positiveField,
  reading,
  readMap,
  signatureField,
  textField,
  wordField,
} from './fields.ts';
import { signedBytes } from './signing.ts';
import { resultMax } from './testimony.ts';

/** A certified state, and what a quorum found out about it. */
export interface EvaluatedState {
  readonly height: number;
  readonly block: Cid;
  /** The name of θ after the block. */
  readonly tensors: Cid;
  /** Agreed results on the run's sets, in their order, in millionths. */
  readonly values: readonly number[];
}

/** What a founder signs. */
export interface ReleaseTerms extends EvaluatedState {
  /** Digest of the run's id. */
  readonly run: Uint8Array;
  readonly founder: PeerId;
  readonly state: 'released' | 'withdrawn';
  /** What founders found when they looked at results beyond a limit; empty where they had no reason to. */
  readonly reviewed: string;
  /** What the founder wants to say of the state; may be empty. */
  readonly note: string;
  /** Of one founder's statements about one height the highest counts: the time of signing, ms since 1970. */
  readonly number: number;
}

interface SignedRelease extends ReleaseTerms {
  readonly signature: Uint8Array;
}

/** A state with those who release it. */
export interface ReleasedState extends EvaluatedState {
  readonly signers: readonly Pick<ReleaseTerms, 'founder' | 'reviewed' | 'note' | 'number'>[];
  /** Whether they are enough. */
  readonly isValid: boolean;
}

/** The canonical bytes of a signed statement. */
export const signRelease = (terms: ReleaseTerms, sign: (message: Uint8Array) => Uint8Array): Uint8Array =>
  encodeCbor({ ...terms, signature: sign(signedBytes('release', terms)) });

/** Reads a statement's structure. Throws `ProtocolError` `bad-release`. */
export const parseRelease = (bytes: Uint8Array): SignedRelease =>
  reading('release', 'bad-release', () =>
    readMap(decodeCbor(bytes), 'release', {
      run: digestField,
      founder: peerField,
      height: (fields, key) => integerField(fields, key, 1, 2 ** 31),
      block: cidField,
      tensors: cidField,
      values: (fields, key) => integersField(fields, key, { lengthMax: evaluationSetsMax, max: resultMax }),
      state: (fields, key) => wordField(fields, key, ['released', 'withdrawn']),
      reviewed: (fields, key) => textField(fields, key, releaseTextBytesMax),
      note: (fields, key) => textField(fields, key, releaseTextBytesMax),
      number: positiveField,
      signature: signatureField,
    }),
  );

export interface ReleasedStatesInit extends Pick<Rules, 'run' | 'runId' | 'verify'> {}

interface Known {
  readonly release: SignedRelease;
  readonly bytes: Uint8Array;
}

const nameOf = ({ height, block, tensors, values }: EvaluatedState): string =>
  [height, block, tensors, ...values].join(' ');

/** All that is known of the releases of one run. Whoever shows them compares them with the ledger first. */
export class ReleasedStates {
  readonly #init: ReleasedStatesInit;
  readonly #digest: Uint8Array;
  /** By founder, then by height. */
  readonly #known = new Map<PeerId, Map<number, Known>>();

  constructor(init: ReleasedStatesInit) {
    this.#init = init;
    this.#digest = runDigest(init.runId);
  }

  /**
   * Takes a statement; returns whether it says something new. Throws `ProtocolError` `bad-release` for one that no founder
   * of this run made, or that cannot be about a state of it.
   */
  take(bytes: Uint8Array): boolean {
    const release = parseRelease(bytes);
    const { founder, height, number } = release;
    const own = this.#known.get(founder) ?? new Map<number, Known>();
    if ((own.get(height)?.release.number ?? 0) >= number) return false;
    const problem = this.#problemOf(release);
    if (problem) throw new ProtocolError(`release ${problem}`, { code: 'bad-release', founder, height });
    const kept = [...own.keys(), height].sort((a, b) => b - a).slice(0, this.#countMax);
    if (!kept.includes(height)) return false;
    own.set(height, { release, bytes });
    this.#known.set(founder, new Map([...own].filter(([of]) => kept.includes(of))));
    return true;
  }

  /** The statements that count, for others. */
  statements(): Uint8Array[] {
    return [...this.#known.keys()].flatMap((founder) => this.statementsOf(founder));
  }

  /** What one founder has said. */
  statementsOf(founder: PeerId): Uint8Array[] {
    return [...(this.#known.get(founder)?.values() ?? [])].map(({ bytes }) => bytes);
  }

  /** What a founder said last about a height. */
  lastOf(founder: PeerId, height: number): ReleaseTerms | undefined {
    return this.#known.get(founder)?.get(height)?.release;
  }

  /** States that a founder releases, the newest first. */
  list(): ReleasedState[] {
    const released = [...this.#known.values()]
      .flatMap((own) => [...own.values()].map(({ release }) => release))
      .filter(({ state }) => state === 'released');
    return [...Map.groupBy(released, nameOf).values()]
      .map((of) => {
        const { height, block, tensors, values } = of[0] as SignedRelease;
        return {
          height,
          block,
          tensors,
          values,
          signers: of.map(({ founder, reviewed, note, number }) => ({ founder, reviewed, note, number })),
          isValid: of.length >= this.#init.run.invitationSignatures,
        };
      })
      .sort((a, b) => b.height - a.height);
  }

  /** The founders share the room; of each the newest heights stay. */
  get #countMax(): number {
    return Math.floor(releasesMax / this.#init.run.founders.length);
  }

  #problemOf({ signature, ...terms }: SignedRelease): string | undefined {
    const { founders, evaluation } = this.#init.run;
    if (this.#digest.some((byte, index) => byte !== terms.run[index])) return 'from another run';
    if (!founders.includes(terms.founder)) return 'by a non-founder';
    if (terms.values.length !== evaluation?.sets.length)
      return 'with results that do not match the evaluation settings of the run';
    const hasBeyond = nameResults(this.#init.run, terms.values).some(({ isBeyond }) => isBeyond);
    if (terms.state === 'released' && hasBeyond && terms.reviewed === '')
      return 'with results beyond a limit and no review by a founder';
    return this.#init.verify(terms.founder, signedBytes('release', terms), signature)
      ? undefined
      : 'with an invalid signature';
  }
}
