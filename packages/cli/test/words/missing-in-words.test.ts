import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMoment } from '@murmuration/system/command';
import { type MissingMembers, missingIn, missingInWords } from '../../src/words/stall-in-words.ts';

const sinceMs = new Date(2026, 2, 9, 14, 5).getTime();
const since = formatMoment(sinceMs);
const finding = (found = {}): MissingMembers =>
  ({
    kind: 'members-missing',
    weight: 'bad',
    peers: ['ada'],
    members: 2,
    stops: true,
    sinceMs,
    ...found,
  }) as unknown as MissingMembers;

test('missingInWords says since when a member is missing, and the commands to go on by', () => {
  const reopen = { kind: 'reopen', commands: [['recover', '--spare', 'FILE'], ['start']] };
  assert.deepEqual(missingInWords(finding({ wayOn: reopen }), 'my-run'), [
    `member ada missing since ${since}: no round can be certified without it`,
    'if it is gone for good, stop this peer and continue without it:',
    '  murmur recover --spare FILE --store my-run',
    '  murmur start --store my-run',
  ]);
  const [, ofStopped] = missingInWords(finding({ wayOn: reopen }), 'my-run', false);
  assert.equal(ofStopped, 'if it is gone for good, continue without it:');
  const anew = {
    kind: 'anew',
    commands: [
      ['export', 'model'],
      ['init', '--store', 'new'],
    ],
  };
  const several = finding({
    peers: ['ada', 'bo'],
    wayOn: anew,
  });
  assert.deepEqual(missingInWords(several, 'run'), [
    `members ada, bo missing since ${since}: no round can be certified without them`,
    'if they are gone for good, create a new run that starts from the shared model:',
    '  murmur export model --store run',
    '  murmur init --store new',
  ]);
});

test('missingInWords leaves out what to do about a member that was never there', () => {
  assert.deepEqual(missingInWords(finding({ sinceMs: undefined }), 'run'), [
    'member ada missing: no round can be certified without it',
  ]);
});

test('missingIn finds members without whom the run stops, and no others', () => {
  const notice = finding({ stops: false, weight: 'notice' });
  assert.equal(missingIn([{ kind: 'starting', weight: 'notice' }, notice]), undefined);
  assert.deepEqual(missingIn([notice, finding()]), finding());
});
