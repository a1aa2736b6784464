import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerEvent } from '@murmuration/peer';
import { levelOf } from '../../src/words/event-level.ts';
import { newPromiseInWords, privacyInWords } from '../../src/words/privacy-in-words.ts';
import { trainingParts } from '../../src/words/status-rows.ts';
import { memberStatus } from '../terminal/peer-status.ts';

const guarantee = { epsilon: 8, delta: 1e-6, unit: 'patient' };
const status = { guarantee, spent: 3.214, roundsLeft: 412, isClaimed: false };

test('privacyInWords says what is spent of how much, for whom, and for how many more rounds', () => {
  assert.equal(
    privacyInWords(status),
    'ε 3.21 of 8 is spent (δ 1e-6, for each patient), with budget for about 412 more rounds; contributions in this run cannot state the guarantee',
  );
  assert.match(
    privacyInWords({ ...status, roundsLeft: 1, isClaimed: true }),
    /about 1 more round; contributions state the guarantee/,
  );
  assert.match(privacyInWords({ ...status, roundsLeft: 0 }), /no privacy budget left/);
  assert.equal(trainingParts({ ...memberStatus, privacy: status }).at(-1), 'ε 3.21 of 8');
});

test('newPromiseInWords warns of a weaker promise, and of none', () => {
  const told = (
    now: typeof guarantee | null,
    before: typeof guarantee | null,
  ): { level: string; text: string } => {
    const event: Extract<PeerEvent, { kind: 'privacy' }> = { kind: 'privacy', guarantee: now, before };
    return { level: levelOf(event), text: newPromiseInWords(event) };
  };
  const first = told(guarantee, null);
  assert.equal(first.level, 'info');
  assert.match(
    first.text,
    /differential privacy: ε 8, δ 1e-6 for each patient\. Training stops when this privacy budget is spent$/,
  );
  assert.equal(told({ ...guarantee, epsilon: 4 }, guarantee).level, 'info');
  for (const changes of [{ epsilon: 9 }, { delta: 1e-5 }, { unit: 'document' }]) {
    const weaker = told({ ...guarantee, ...changes }, guarantee);
    assert.equal(weaker.level, 'warning');
    assert.match(weaker.text, /THE PREVIOUS GUARANTEE WAS ε 8, δ 1e-6 for each patient/);
  }
  const none = told(null, guarantee);
  assert.equal(none.level, 'warning');
  assert.match(none.text, /WITHOUT DIFFERENTIAL PRIVACY .* --privacy epsilon=8,delta=1e-6,unit=patient$/);
});
