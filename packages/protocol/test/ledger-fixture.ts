/** Short ledgers with the state root and the weights of every block. The one of format 5 also runs on release 2af499b. */
import { cidOf, encodeCbor, exampleRun, type PeerId, type RunConfig, sha256 } from '@murmuration/base';
import { type BlockId, type Contribution, scoredPlaces, scoreOf } from '@murmuration/protocol';
import { genesisState } from '../src/ledger/genesis-state.ts';
import { nextState, stateRootOf } from '../src/ledger/next-state.ts';
import { encodeState } from '../src/ledger/state-bytes.ts';
import { type LedgerState, weightContext } from '../src/state.ts';
import type { Scores, Testimony } from '../src/statements/testimony.ts';
import { executionOf } from '../src/weights.ts';
import { createKey, createRun } from './harness.ts';

export interface LedgerFixture {
  /** A line per block: height, state root, κ, outer step, and `weight×clip` of each author. */
  readonly blocks: readonly string[];
  /** The bytes of the last state, in hex. */
  readonly state: string;
}

const peers = Array.from({ length: 8 }, (_, index) => createKey(index).peer);
/** The last peer is a guest. */
const founders = peers.slice(0, -1);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Everybody misses a block now and then, and the guest a dozen in a row. */
const isAbsent = (author: number, height: number): boolean =>
  (author + height) % 11 === 0 || (author === founders.length && height > 2 && height < 15);

type Testify = (author: number, height: number, state: LedgerState) => Testimony;

function ledgerOf(run: RunConfig, heights: number, testify: Testify): LedgerFixture {
  const blocks: string[] = [];
  let state = genesisState(run);
  for (let height = 1; height <= heights; height++) {
    const base = cidOf(encodeCbor(height - 1)) as string as BlockId;
    const contributions = peers
      .map(
        (author, index): Contribution => ({
          cid: cidOf(encodeCbor(['contribution', index, height])),
          author,
          base,
          baseHeight: height - 1,
          sequence: height,
          blob: cidOf(encodeCbor(['delta', index, height])),
          blobBytes: 100,
          norm: index === 1 ? 20 : 1 + index / 8,
          tokens: 640 + 64 * index,
          steps: 5,
          loss: 2.25,
          testimony: testify(index, height, state),
        }),
      )
      .filter((_, index) => !isAbsent(index, height))
      .sort((a, b) => (a.cid < b.cid ? -1 : 1));
    const { inputs, kappa, outerStep } = executionOf(weightContext(run, state), base, height, contributions);
    state = nextState(run, state, height, contributions, []);
    const weights = peers.map((peer) => {
      const input = inputs.find(({ author }) => author === peer);
      return input ? `${input.weight}×${input.clip}` : '-';
    });
    const root = hex(stateRootOf(run.initial.tensors, state, sha256));
    blocks.push([height, root, kappa, outerStep, ...weights].join(' '));
  }
  return { blocks, state: hex(encodeState(state)) };
}

/**
 * Reaches every part of R128. Author 3 is on the slope of harm and 4 on that of idleness; 5 falls to the floor and recovers.
 * The others are useful: at first so little that u and w have their other values.
 */
function effectOf(author: number, height: number): number {
  const early = [2.4, 3, 1.8, -7.7, 1.25, height <= 56 ? -14 : 30, 2.7, 2.4];
  const late = [6, 7.5, 4.5, -12, 1.4, 30, 6.75, 6];
  return (height <= 88 ? early : late)[author] as number;
}

function scoresOf(scorer: number, height: number, { standings }: LedgerState): Scores | null {
  if (!standings || standings.period.height === 0) return null;
  const { authors } = standings.period;
  const values = scoredPlaces(authors, peers[scorer] as PeerId).flatMap((place) => [
    place,
    scoreOf(effectOf(peers.indexOf(authors[place] as PeerId), height) * (0.94 + scorer / 50)),
  ]);
  return { height: standings.period.height, values: Uint8Array.from(values) };
}

/** Format 5: scores that weigh, weights by text, and an evaluation set. */
export function scoredLedger(): LedgerFixture {
  const set = { name: 'facts', kind: 'choices', file: cidOf(Uint8Array.of(7, 8, 9)), bytes: 3 } as const;
  const run = createRun(founders, {
    protocol: 5,
    aggregation: { ...exampleRun.aggregation, weights: 'text', liars: 0.25 },
    scores: { weigh: true },
    evaluation: { every: 8, sets: [set] },
  });
  return ledgerOf(run, 140, (author, height, state) => ({
    text: 2 ** (13 + author),
    scores: scoresOf(author, height, state),
    results:
      height > 8 && height % 8 > author
        ? { height: height - (height % 8), values: [400_000 + 1_000 * height + 100 * author] }
        : null,
  }));
}

/** Format 6: a trusted run whose authors stop improving one after the other. */
export function trustedLedger(): LedgerFixture {
  const run = createRun(founders, { protocol: 6, trusted: { earlyStopping: true } });
  return ledgerOf(run, 14, (author, height) => ({
    text: 1,
    scores: null,
    results: null,
    improving: height < 2 * author + 2,
  }));
}

/** Format 7: weights by samples. The guest has most of them, and the others' data grow once. */
export function sampleWeightedLedger(): LedgerFixture {
  const run = createRun(founders, {
    protocol: 7,
    aggregation: { ...exampleRun.aggregation, weights: 'samples' },
    trusted: { earlyStopping: false },
  });
  return ledgerOf(run, 17, (author, height) => ({
    text: author === founders.length ? 9_500 : 110 * author + (height < 5 ? 30 : 70),
    scores: null,
    results: null,
  }));
}
