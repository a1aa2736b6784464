/** Setting `words`: one peer teaches a model with a vocabulary of its own. Which words are in its texts? */
import { join } from 'node:path';
import { createRun, textModel } from '@murmuration/peer';
import { makeVocabulary } from '@murmuration/run';
import { model } from '../../../packages/cli/src/demo/defaults.ts';
import { demoRun } from '../../../packages/cli/src/demo/found-run.ts';
import { peerOf } from '../../lab/ledger.ts';
import { auc } from './auc.ts';
import { readDefinitions } from './definitions.ts';
import type { Finding, SettingInit } from './finding.ts';
import { firstState, replay } from './observed.ts';
import { divide, writeRecords } from './records.ts';
import { type Watched, watch } from './watch.ts';

const vocabulary = 2_048;
const heldOutTexts = 2;
const sizes = { full: { count: 40, rounds: 4 }, quick: { count: 20, rounds: 4 } } as const;

/** Has a row for each token. Only tokens that are read have a gradient there. */
const table = 'embedding.token';

/** How much the deltas move each token's row, and the most that is said of its second moment. */
function scoreTokens({ observed, observer }: Watched): { moved: Float64Array; moments: Float64Array } {
  const slot = observer.layout.slots.find(({ name }) => name === table);
  if (!slot) throw new Error(`expected a model that trains ${table}`);
  const width = slot.length / vocabulary;
  const moved = new Float64Array(vocabulary);
  const moments = new Float64Array(vocabulary);
  for (const { sent } of replay(observed, firstState(observed.created)))
    for (const { change, moments: said } of sent) {
      for (const [at, index] of change.indices.entries()) {
        const row = Math.floor((index - slot.offset) / width);
        if (row >= 0 && row < vocabulary)
          moved[row] = (moved[row] as number) + Math.abs(change.values[at] as number);
      }
      if (said.length === 0) continue;
      for (const [row, moment] of observer.momentsOf(said, table).rows.entries())
        moments[row] = Math.max(moments[row] as number, moment);
    }
  return { moved, moments };
}

export async function attackWords({ directory, size, seed, engine }: SettingInit): Promise<Finding[]> {
  const { count, rounds } = sizes[size];
  const texts = await readDefinitions();
  const { tokenizer } = await makeVocabulary({
    vocabulary,
    texts: [writeRecords(join(directory, 'public'), texts)],
  });
  const { spares: _, ...settings } = demoRun(rounds);
  const created = createRun({
    ...settings,
    model: textModel({ ...model, tokenizer }),
    nonce: '0'.repeat(32),
    founders: [peerOf(0)],
  });
  const drawn = divide(texts, { runId: created.runId, seed: `words${seed}`, peers: 1, count });
  const [own = []] = drawn.members;
  const data = [[writeRecords(join(directory, 'texts'), [...own, ...drawn.heldOut.slice(0, heldOutTexts)])]];
  const watched = await watch({ created, directory, data, rounds, engine });
  const present = new Set(own.flatMap((text) => [...watched.observer.tokenizer.encode(text)]));
  const { moved, moments } = scoreTokens(watched);
  const finding = (attack: string, scores: Float64Array): Finding => ({
    attack,
    measure: 'AUC',
    guess: 0.5,
    found: auc(
      [...scores].filter((_, token) => present.has(token)),
      [...scores].filter((_, token) => !present.has(token)),
    ),
  });
  return [
    finding('is a word in the data, by deltas', moved),
    finding('is a word in the data, by second moments', moments),
  ];
}
