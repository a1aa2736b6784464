/** How a run goes on that has lost members for good. */

import type { PeerId, RunConfig } from '@murmuration/base';
import { mayRegainSeat, openersNeeded, rivalVoters } from '@murmuration/protocol';

/** The commands that continue training after a run has lost its quorum. */
export interface WayOn {
  /** `reopen`: the same run without the missing members. `anew`: a new run initialized from the shared model. */
  readonly kind: 'reopen' | 'anew';
  /**
   * murmur commands to run in order, as argument lists; without `--store`, they apply to this peer's data directory.
   * If the last is `start`, stop the peer before the first.
   */
  readonly commands: readonly (readonly string[])[];
}

export interface Loss {
  /** The peer that is left. */
  readonly self: PeerId;
  readonly members: readonly PeerId[];
  readonly missing: readonly PeerId[];
}

/** Stands for the place of a spare key. */
const spareFile = 'SPARE-KEY-FILE';

/** Another run that begins with the common model. */
function anew({ data, trusted }: RunConfig): WayOn['commands'] {
  if (trusted)
    return [
      ['export', 'our-model'],
      ['train', 'our-model', '--store', 'new-run', '--data', 'YOUR-DATA'],
    ];
  // An ONNX file does not say what its outputs are compared by; most are classes.
  const [model, ...options] =
    data.kind === 'text'
      ? ['our-model', '--context', `${data.context}`]
      : data.kind === 'own'
        ? ['our-model', '--samples', 'own']
        : ['our-model.onnx', '--loss', 'cross-entropy'];
  return [
    ['export', model],
    ['init', '--store', 'new-run', '--model', model, ...options],
  ];
}

/** What the owner of a peer can do where too few members are left to certify rounds. */
export function wayOnWithout(run: RunConfig, { self, members, missing }: Loss): WayOn {
  const seatless = run.founders.filter((peer) => mayRegainSeat(run, peer) && !members.includes(peer));
  const left = [...members, ...seatless].filter((peer) => !missing.includes(peer));
  const signers = left.filter((peer) => run.founders.includes(peer));
  const needed = openersNeeded(run);
  const mayReopen =
    signers.includes(self) &&
    signers.length + (run.spares?.length ?? 0) >= needed &&
    rivalVoters(run, members, signers).length === 0;
  if (!mayReopen) return { kind: 'anew', commands: anew(run) };
  const keep = members.length === 2 && seatless.length === 0 ? [] : left.flatMap((peer) => ['--keep', peer]);
  const lacking = Math.max(0, needed - signers.length);
  const spare = Array.from({ length: lacking }, () => ['--spare', spareFile]).flat();
  return { kind: 'reopen', commands: [['recover', ...keep, ...spare], ['start']] };
}
