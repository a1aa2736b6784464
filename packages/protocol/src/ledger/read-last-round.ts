import { decodeCbor, type RunConfig } from '@murmuration/base';
import { decodeHeader } from '../statements/header.ts';
import { genesisState } from './genesis-state.ts';
import { decodeChange } from './roster-change.ts';
import { decodeState } from './state-bytes.ts';

/** The run's last round, by a ledger state (absent: genesis) and the entries after it. Nothing is verified. Throws for malformed bytes. */
export function readLastRound(
  run: RunConfig,
  state: Uint8Array | undefined,
  entries: readonly Uint8Array[],
): number {
  const moved = entries
    .flatMap((entry) => decodeHeader((decodeCbor(entry) as { readonly header: Uint8Array }).header).changes)
    .map(decodeChange)
    .findLast((change) => change.kind === 'end');
  return (moved?.ending ?? (state ? decodeState(state) : genesisState(run)).end ?? run).rounds;
}
