import type { RunConfig } from '@murmuration/base';
import { fromString } from 'uint8arrays/from-string';
import { type LedgerState, openEpoch } from '../state.ts';
import { noEvaluations } from './evaluations.ts';
import { noStandings } from './standings.ts';
import { decodeState } from './state-bytes.ts';

const foundersState = (run: RunConfig): LedgerState =>
  openEpoch(run, {
    epoch: 0,
    members: run.founders.map((peer) => ({
      peer,
      key: peer,
      renewed: 0,
      keySince: 0,
      since: 0,
      contributed: 0,
      voted: -1,
      tokens: 0,
    })),
    voters: [],
    guests: [],
    convicted: [],
    invitations: [],
    norms: [],
    tokens: 0,
    recent: [],
    recoveries: [],
    ...(run.scores && { standings: noStandings }),
    ...(run.evaluation && { evaluations: noEvaluations }),
    ...(run.aggregation.weights === 'text' && { texts: [] }),
    ...(run.aggregation.weights === 'samples' && { samples: [] }),
    ...(run.trusted?.earlyStopping && { improving: [] }),
  });

/** The ledger state before the run's first entry. Throws `ProtocolError` if a successor's is malformed. */
export const genesisState = (run: RunConfig): LedgerState =>
  run.follows ? decodeState(fromString(run.follows.state, 'base64url')) : foundersState(run);
