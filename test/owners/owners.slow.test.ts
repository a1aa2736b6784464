import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withWorker } from '../../scripts/simulate/owner-worker.ts';
import { generate } from './generate.ts';
import { holds } from './holds.ts';
import { editedSources, ownerMutants } from './mutants.ts';
import { formatSequence, parseSequence } from './sequence.ts';
import { shrink } from './shrink.ts';

test('a replay repeats every event, whatever has run before', async () => {
  const text = 'privacy+pools 1: start founder; start friend; wait 14; crash friend';
  const first = await holds(text);
  for (const name of ['privacy+pools', 'crash', 'epsilon', 'noise'])
    assert.ok(first.exercised.includes(name), name);
  assert.deepEqual(await holds(text), first);
});

for (const seed of [9, 16, 54])
  test(`the random sequence ${seed} keeps all invariants`, () => holds(formatSequence(generate(seed))));

test('a private friend in a run with early stopping survives a crash, an amendment and a restore', async () => {
  const { exercised } = await holds(
    'privacy+amend+mixed 1: start founder; start friend; wait 14; backup friend; crash friend; start friend; amend founder rate; wait 14; restore friend',
  );
  for (const name of ['privacy+amend', 'restore', 'epsilon', 'secrets'])
    assert.ok(exercised.includes(name), name);
});

for (const text of [
  'study+asked 1: start founder; start friend; wait 10; crash friend; start friend; backup friend; amend founder rate; wait 7; restore friend; edit friend more; wait 7',
  'study+pools+trainer 1: start founder; start friend; wait 10; start friend no-memorize; crash friend; start friend; wait 7',
])
  test(`a peer that declines to memorize never studies: ${text.split(' ')[0]}`, async () =>
    assert.ok((await holds(text)).exercised.includes('choice')));

for (const [features, invariant] of [
  ['study+asked', 'choice'],
  ['privacy+amend+mixed', 'epsilon'],
])
  test(`a restart from the home screen's form keeps exclusions and choices: ${features}`, async () => {
    const { exercised } = await holds(
      `${features} 1: start founder; start friend; wait 14; start friend form; crash friend; start friend; wait 7; start friend form; wait 7`,
    );
    for (const name of ['secrets', invariant]) assert.ok(exercised.includes(name), name);
  });

test('what an owner left out stays out through a repeated option, a move, a renaming and a restore', async () => {
  const { exercised, trace } = await holds(
    'study 1: start founder; start friend; wait 10; backup friend; start friend again; wait 7; move friend folder; wait 7; move friend diary; wait 20; restore friend',
  );
  assert.ok(exercised.includes('left-out'));
  for (const question of [
    /"data-unusable".*An exclusion has stopped/,
    /friend exits An exclusion has stopped/,
  ])
    assert.match(trace.join('\n'), question);
});

test('a friend who changes the choice is not replayed, after a crash of the founder either', async () => {
  const { trace } = await holds(
    'study 1: start founder; start friend; wait 14; reconsider friend; crash founder; start founder; wait 30',
  );
  assert.match(trace.join(), /founder {"kind":"replay-withdrawn"/);
  assert.doesNotMatch(trace.join(), /"generative-replay","count":1/);
});

test("a private friend's personal model stays out of the run, through a crash and a roll-back", async () => {
  // This seed also seeds the run, and gives the friend a validation split.
  const { exercised } = await holds(
    'privacy+amend+mixed 5: start founder; start friend; wait 14; personalize friend; crash friend; start friend; amend founder back; wait 14; personalize friend',
  );
  for (const name of ['personalize', 'epsilon', 'noise', 'secrets'])
    assert.ok(exercised.includes(name), name);
});

// Owners who decline to memorize also interpolate.
for (const features of ['study+turns', 'study+asked+turns'])
  test(`friends take turns through a stop, a crash, a restore and an amendment: ${features}`, async () => {
    const { exercised, trace } = await holds(
      `${features} 1: start founder; start friend; wait 14; backup founder; stop founder; wait 10; crash friend; start founder; wait 30; crash founder; start founder; start friend; wait 21; stop friend; amend founder rate; wait 10; start friend; wait 10; restore founder`,
    );
    for (const name of ['offline', 'amend rate', 'restore']) assert.ok(exercised.includes(name), name);
    assert.match(trace.join('\n'), /founder {"kind":"stopping","vote":"handed-over"/);
    assert.match(trace.join('\n'), /founder {"kind":"contributed".*"steps":6,/);
  });

test('private class sums reach the model through a crash, a restore and a roll-back', async () => {
  const { exercised, trace } = await holds(
    'privacy+amend+sums 1: start founder; start friend; wait 0.6; crash friend; start friend; wait 4; backup friend; amend founder back; wait 7; restore friend; wait 7',
  );
  for (const name of ['epsilon', 'noise', 'restore', 'amend back']) assert.ok(exercised.includes(name), name);
  assert.match(
    trace.findLast((line) => line.includes('founder {"kind":"probe"')),
    /"sites":2/,
  );
});

test('a distant newcomer gets to contribute to a fast run', () =>
  holds('fast 2: start founder; wait 4; join friend far'));

test('a plan without training ends at all sites after a crash and a restore', async () => {
  const { trace } = await holds(
    'secure+plan 1: start founder; start friend; wait 150; backup friend; start third; wait 0.6; crash founder; restore friend',
  );
  assert.doesNotMatch(trace.join(), /"(contributed|certified)"/);
  for (const name of ['founder', 'friend', 'third'])
    assert.ok(trace.join().includes(`${name} {"kind":"ended"`), name);
});

test('a run from scratch replays an absent friend by default, after a crash too, until it is excluded', async () => {
  const { trace } = await holds(
    'amend+three 2: start founder; start friend; start third; wait 8; stop third; wait 20; crash friend; start friend; wait 14; exclude third; wait 14',
  );
  const counts = trace.flatMap(
    (line) => /friend {"kind":"generative-replay","count":(\d)/.exec(line)?.[1] ?? [],
  );
  assert.deepEqual(counts, ['1', '1', '0']);
});

test('an exclusion just after an amendment counts in its successor', async () => {
  const { trace } = await holds(
    'pools 1: start founder; start friend; wait 4; amend founder rate; exclude friend; wait 7',
  );
  assert.match(trace.join('\n'), /founder {"kind":"amended"/);
  assert.match(
    trace.findLast((line) => line.includes('founder {"kind":"excluded"')),
    /"excluded":true/,
  );
});

test('shrink keeps only what a failure needs', async () => {
  const long = parseSequence(
    'pools+amend 1: start founder; wait 1; crash friend; wait 2; stop founder; wait 3; backup friend',
  );
  const short = await shrink(long, async (each) => /amend.*crash.*backup/.test(formatSequence(each)));
  assert.equal(formatSequence(short), 'amend 1: start founder; crash friend; backup friend');
});

test('parseSequence names what it cannot read', () => {
  for (const step of ['dance founder', 'stop third', 'wait soon', 'fill friend'])
    assert.throws(() => parseSequence(`pools 1: ${step}`), new RegExp(step));
});

for (const mutant of ownerMutants) {
  test(`the mutant "${mutant.name}" fits the source`, () => void editedSources(mutant));
  test(`its sequence catches the mutant "${mutant.name}"`, async () => {
    const { violation } = await withWorker({ mutant: mutant.name }, (run) =>
      run(parseSequence(mutant.caughtBy)),
    );
    const search = `npm run -s simulate -- --suite owners --only '${mutant.name}'`;
    assert.equal(violation?.invariant, mutant.breaks, `Find another sequence: ${search}`);
  });
}

test('no departure erases a site of a table: the others wait through a crash, a restore and an amendment', async () => {
  const { exercised, trace } = await holds(
    'amend+three 1: start founder; start friend; start third; wait 7; backup third; crash third; wait 20; restore third; wait 4; amend founder rate; wait 7',
  );
  assert.ok(exercised.includes('departure'));
  assert.match(trace.join('\n'), /"kind":"rests","reason":"site-absent"/);
});

test("no single peer's change ruins the model, also after a crash, a restore and an amendment", async () => {
  const { exercised, trace } = await holds(
    'trainer+amend 2: start founder; start friend; wait 14; diverge friend; wait 10; backup friend; stop founder; diverge friend; wait 4; crash friend; start founder; restore friend; wait 7; amend founder rate; wait 10; diverge founder; wait 10; start friend discard; wait 7',
  );
  assert.ok(exercised.includes('ruin'));
  assert.match(trace.join('\n'), /"kind":"training-reset"/);
});
