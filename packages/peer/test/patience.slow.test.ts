import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../test/virtual-test.ts';
import { patienceRounds } from '../src/defaults.ts';
import { writeCommand } from '../src/index.ts';
import { bestOf, measuredRounds } from '../src/measured-rounds.ts';
import { createStage } from './stage.ts';

virtualTest('a founder that sees no progress lets the run end, and may let it go on', async (t) => {
  const { run, start } = await createStage(t, { rounds: 100_000, steps: 6 });
  // A model soon overfits so little random text.
  const random = createRandom('patience');
  writeFileSync(run.text, Array.from({ length: 100 }, () => random.uint32().toString(36)).join('\n'));
  const { peer, until, hasEndedAt } = await start({ patience: 20 });
  await until(() => peer.status().phase === 'ended');
  const { round, rounds } = peer.status();
  assert.equal(round, rounds);
  writeCommand(run.store(0), 'ending', { rounds: round + 12, number: 1 });
  await hasEndedAt(round + 12);
  await peer.stop();

  // The rounds between the decision and the end may still bring a better loss.
  const store = openStore({ directory: run.store(0) });
  const known = measuredRounds(store).filter((measured) => measured.round <= round - patienceRounds);
  store.close();
  const [decided, best] = [known.at(-1), bestOf(known)];
  assert.ok(decided && best && decided.round >= best.round + 20, `${decided?.round}, best ${best?.round}`);
});
