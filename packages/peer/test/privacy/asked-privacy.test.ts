import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PeerConfigInput, parsePeerConfig } from '../../src/peer-config.ts';
import { checkAskedPrivacy } from '../../src/privacy/asked-privacy.ts';

const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };
const peer = (config: Partial<PeerConfigInput>) =>
  parsePeerConfig({ directory: 'peer', data: ['texts'], ...config });

test('checkAskedPrivacy lets peers in that promise as much as the run asks for, or do not train', () => {
  const asked = { epsilon: 8, delta: 1e-6 };
  checkAskedPrivacy({ privacy: { asked } }, peer({ privacy: guarantee }));
  checkAskedPrivacy({ privacy: { asked } }, peer({ privacy: { ...guarantee, epsilon: 1, unit: 'patient' } }));
  checkAskedPrivacy({ privacy: { asked } }, peer({ role: 'observer' }));
  checkAskedPrivacy({ privacy: { asked: null } }, peer({}));
  checkAskedPrivacy({}, peer({}));
});

test('checkAskedPrivacy says what the run asks for, what the peer has, and what to type', () => {
  const asked = { epsilon: 4, delta: 1e-6, unit: 'patient' };
  const refused = (config: Partial<PeerConfigInput>, got: RegExp): void =>
    assert.throws(
      () => checkAskedPrivacy({ privacy: { asked } }, peer(config)),
      (error: Error & { code?: string }) => {
        assert.equal(error.code, 'privacy-asked');
        assert.match(error.message, got);
        assert.match(error.message, /Add --privacy epsilon=4,delta=1e-6,unit=patient, or --observer/);
        return true;
      },
    );
  refused({}, /this peer has none\./);
  refused({ privacy: { ...guarantee, epsilon: 2 } }, /this peer has epsilon=2,delta=1e-6,unit=document\./);
  refused(
    { privacy: { ...guarantee, unit: 'patient' } },
    /this peer has epsilon=8,delta=1e-6,unit=patient\./,
  );
});

test('parsePeerConfig refuses a guarantee that is none', () => {
  for (const [changes, problem] of [
    [{ epsilon: 0 }, /privacy: .*epsilon must be above 0 and at most 100/],
    [{ delta: 0.5 }, /privacy: .*delta must be above 0 and at most 0\.01/],
    [{ unit: 'a,b' }, /privacy: .*epsilon, delta and unit/],
    [{ unit: 'a\u0007' }, /privacy: .*unit must be 1 to 64 printable characters/],
  ] as const)
    assert.throws(() => peer({ privacy: { ...guarantee, ...changes } }), problem);
});
