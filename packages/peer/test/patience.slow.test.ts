import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openStore } from '@murmuration/store';
import { patienceRounds } from '../src/defaults.ts';
import { writeWantedEnd } from '../src/index.ts';
import { bestOf, measuredRounds } from '../src/measured-rounds.ts';
import { createStage } from './stage.ts';

test('a founder that sees no progress lets the run end, and may let it go on', async (t) => {
  // A model that is trained on this has soon learned all there is.
  const { run, start } = await createStage(t, { rounds: 100_000, steps: 1 });
  const { peer, until, hasEndedAt } = await start({ patience: 20 });
  await until(() => peer.status().phase === 'ended');
  const { round, rounds } = peer.status();
  assert.equal(round, rounds);
  writeWantedEnd(run.store(0), { rounds: round + 12, number: 1 });
  await hasEndedAt(round + 12);
  await peer.stop();

  // The rounds between the decision and the end may still bring a better loss.
  const store = openStore({ directory: run.store(0) });
  const known = measuredRounds(store).filter((measured) => measured.round <= round - patienceRounds);
  store.close();
  const [decided, best] = [known.at(-1), bestOf(known)];
  assert.ok(decided && best && decided.round >= best.round + 20, `${decided?.round}, best ${best?.round}`);
});
