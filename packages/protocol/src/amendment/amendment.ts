/**
 * What founders approve, one after another, while training continues. It names no block: the last of them chooses that,
 * in the succession. It may contain a secret, so it travels by hand.
 */
import {
  type Cid,
  cidOfDigest,
  decodeCbor,
  encodeCbor,
  type PeerId,
  parseRunConfig,
  type RunConfig,
  sha256,
} from '@murmuration/base';
import { foundersMax } from '../defaults.ts';
import {
  bytesField,
  cidField,
  integerField,
  peerField,
  readFields,
  reading,
  signaturesField,
} from '../statements/fields.ts';
import type { Signed } from './signatures.ts';

/** An earlier round, and the skipped rounds of the run that certified it. */
export interface RollBack {
  readonly round: number;
  readonly tensors: Cid;
  readonly skipped: number;
}

export interface Amendment extends Signed {
  readonly run: Cid;
  /** The newest round when it was proposed. The successor continues from no earlier one. */
  readonly since: number;
  /** The run's settings with the changes, and without `follows`. */
  readonly settings: RunConfig;
  /** The successor's last round; `null`: as many rounds remain as before. */
  readonly rounds: number | null;
  readonly excluded: readonly PeerId[];
  readonly back: RollBack | null;
  readonly secret: Uint8Array | null;
}

/** What settings and successions contain in place of a secret. */
export const nameSecret = (secret: Uint8Array): Cid =>
  cidOfDigest(sha256(encodeCbor(['murmuration/1/secret', secret])));

function readRollBack(value: unknown): RollBack {
  const fields = readFields(value, 'back', ['round', 'tensors', 'skipped']);
  return {
    round: integerField(fields, 'round'),
    tensors: cidField(fields, 'tensors'),
    skipped: integerField(fields, 'skipped'),
  };
}

/** Reads the structure; nothing is verified. Throws `ProtocolError` `bad-message`, and `RunConfigError`. */
export const parseAmendment = (bytes: Uint8Array): Amendment =>
  reading('amendment', 'bad-message', () => {
    const keys = ['run', 'since', 'settings', 'rounds', 'excluded', 'back', 'secret', 'signatures'];
    const fields = readFields(decodeCbor(bytes), 'amendment', keys);
    const { settings, rounds, excluded, back, secret } = fields.values;
    return {
      run: cidField(fields, 'run'),
      since: integerField(fields, 'since'),
      settings: parseRunConfig(settings),
      rounds: rounds === null ? null : integerField(fields, 'rounds'),
      excluded: [excluded].flat().map((peer) => peerField({ where: 'excluded', values: { peer } }, 'peer')),
      back: back === null ? null : readRollBack(back),
      secret: secret === null ? null : bytesField(fields, 'secret', 32),
      signatures: signaturesField(fields, 'peer', foundersMax),
    };
  });
