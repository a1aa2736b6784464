import type { RunConfig } from '@murmuration/base';
import { conflictIn, stopsByLoss } from '@murmuration/base';
import { PeerError } from './errors.ts';
import { type PeerConfig, trainsWith } from './peer-config.ts';

/** Throws `PeerError` `bad-settings`. Before the run exists, it checks the peer's own options. */
export function checkCombination(config: PeerConfig, run?: RunConfig): void {
  const { patience, trainer } = config;
  const privacy = trainsWith(config) && config.privacy;
  const earlyStopping = run && stopsByLoss(run);
  const speech = run?.data.kind === 'speech';
  const conflict = conflictIn({
    pools: run?.pools,
    speech,
    earlyStopping: !speech && earlyStopping,
    privacy,
    patience,
    trainer,
  });
  if (conflict) throw new PeerError(conflict.message, { code: 'bad-settings' });
}
