import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseGuarantee } from '@murmuration/privacy';
import { secretRandomness } from '@murmuration/training';
import { block, createSetting, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../test/tiny-classifier.ts';
import type { EngineInit } from '../src/engine.ts';
import { checkPool } from './pool.ts';
import { executionOf, french, startEngineHere } from './setting.ts';

const setting = createSetting({ run: { rounds: 40, batch: 8 } });

/** A passage of some hundred bytes in a file of its own: 400 documents. */
function documents(test: TestContext): string {
  const folder = join(temporaryFolder(test), 'texts');
  mkdirSync(folder);
  const text = readFileSync(french, 'utf8');
  const length = Math.floor(text.length / 400);
  for (let i = 0; i < 400; i++)
    writeFileSync(join(folder, `${i}.txt`), text.slice(i * length, (i + 1) * length));
  return folder;
}

function privacyIn(
  test: TestContext,
  words = 'epsilon=8,delta=1e-4',
): Pick<EngineInit, 'privacy' | 'data'> & { directory: string } {
  const folder = temporaryFolder(test);
  const privacy = { guarantee: parseGuarantee(words), ledger: join(folder, 'ledger') };
  return { privacy, data: [documents(test)], directory: join(folder, 'peer') };
}

test('a private engine trains until its budget ends, says what was spent, and starts again where it was', async (test) => {
  const init = privacyIn(test);
  let engine = await startEngineHere(test, setting, init);
  let state = await engine.open(genesis);
  assert.equal(await engine.scoreDeltas([], new Map()), undefined, 'scores would tell of held-out texts');
  const first = state.privacy;
  assert.ok(
    first && first.spent === 0 && first.units > 300 && first.stepsLeft >= 40 * setting.run.round.steps,
  );
  let [head, spent] = [genesis, 0];
  for (let height = 0; ; height++) {
    if (height === 3) {
      await engine.close();
      engine = await startEngineHere(test, setting, init);
      state = await engine.open(genesis);
      assert.equal(state.privacy?.noise, first.noise);
      assert.equal(state.privacy?.spent, spent);
    }
    try {
      await engine.train({ steps: 10, round: height });
    } catch (error) {
      assert.match((error as Error).message, /budget of these data is exhausted: [78]\.\d+ of epsilon=8/);
      break;
    }
    const delta = await engine.encode({ base: head, baseHeight: height });
    assert.equal(delta.loss, 0);
    assert.equal(delta.tokens, delta.steps * 8 * 32);
    assert.ok((delta.spent ?? 0) > spent && (delta.spent ?? 0) <= 8);
    spent = delta.spent ?? 0;
    const next = block(`block ${height + 1}`);
    const { execution, blobs } = executionOf(head, height + 1, [{ author: peer(1), delta }]);
    await engine.apply(next, execution, blobs, [delta.blob]);
    await engine.settle(next);
    head = next;
  }
  assert.ok(spent > 7.5, `${spent}`);
});

test('what was trained without a promise is given up when one is made, or made again', async (test) => {
  const init = privacyIn(test);
  const trained = async (privacy: EngineInit['privacy']) => {
    const engine = await startEngineHere(test, setting, { ...init, privacy });
    const { sent, newest } = await engine.open(genesis);
    if (privacy) {
      assert.deepEqual([sent, newest], [[], undefined]);
      await assert.rejects(engine.encode({ base: genesis, baseHeight: 0 }), { code: 'nothing-to-encode' });
    }
    await engine.train({ steps: 3, round: 0 });
    return engine;
  };
  const plain = await trained(undefined);
  await plain.encode({ base: genesis, baseHeight: 0 });
  await plain.train({ steps: 3, round: 0 });
  await plain.close();
  await (await trained(init.privacy)).close();
  await (await trained(undefined)).close();
  await (await trained(init.privacy)).close();
});

test('unsent steps never leave under another promise, other data, or none', async (test) => {
  const folder = temporaryFolder(test);
  const [here, there] = ['Rome', 'Oslo'].map((city) => visitsIn(join(folder, `${city}.jsonl`), city));
  const initOf = (words: string | undefined, file = here as string) => ({
    data: [file],
    privacy: words
      ? { guarantee: parseGuarantee(words), ledger: join(folder, 'ledger'), declaredUnits: 80 }
      : undefined,
  });
  const first = initOf('epsilon=100,unit=patient');
  for (const [next, steps] of [
    [initOf('epsilon=1,unit=patient'), 1],
    [initOf('epsilon=100,unit=patient', there), 1],
    [initOf(undefined, there), 1],
    [{ ...first, dataRevision: 'written again' }, 1],
    [first, 3],
  ] as const) {
    const directory = temporaryFolder(test);
    const before = await startEngineHere(test, setting, { ...first, directory });
    await before.open(genesis);
    await before.train({ steps: 2, round: 0 });
    await before.close();
    const after = await startEngineHere(test, setting, { ...next, directory });
    await after.open(genesis);
    assert.equal((await after.train({ steps: 1, round: 0 })).stepsSinceEncode, steps);
  }
});

/** A small run on arrays, and what its private engine is given. */
function privateArrays(test: TestContext, declaredUnits?: number) {
  const folder = temporaryFolder(test);
  const privacy = {
    guarantee: parseGuarantee('epsilon=8,unit=row'),
    ledger: join(folder, 'ledger'),
    declaredUnits,
  };
  const init = {
    privacy,
    directory: temporaryFolder(test),
    data: [writeSamples(join(folder, 'arrays'), 900)],
  };
  return { init, arrays: settingOf(classifier(), { data: { kind: 'arrays' }, batch: 2, rounds: 2 }) };
}

test('orders that wait for each other stay within the budget, so that the last delta can be paid', async (test) => {
  const { init, arrays } = privateArrays(test);
  const engine = await startEngineHere(test, arrays, init);
  const steps = (await engine.open(genesis)).privacy?.stepsLeft ?? 0;
  await Promise.all([1, 2].map(() => engine.train({ steps: steps - 1, round: 0 })));
  assert.equal((await engine.encode({ base: genesis, baseHeight: 0 })).steps, steps);
});

test('the loss of a private step is that of its units, however many there are', async (test) => {
  const { init, arrays } = privateArrays(test, 900);
  const still = {
    ...arrays,
    run: { ...arrays.run, rounds: 100, inner: { ...arrays.run.inner, learningRate: 1e-9 } },
  };
  const lots: number[][] = [];
  const randomness = { ...secretRandomness, drawLot: () => lots.shift() ?? [] };
  const engine = await startEngineHere(test, still, init, undefined, randomness);
  const all = [...Array((await engine.open(genesis)).privacy?.units).keys()];
  const lossOf = async (...given: number[][]): Promise<number> => {
    lots.push(...given);
    return (await engine.train({ steps: given.length, round: 0 })).loss;
  };
  const assertClose = (found: number, expected: number): void =>
    assert.ok(Math.abs(found / expected - 1) < 1e-4, `${found} instead of ${expected}`);

  for (const size of [1, 2, 3, 11]) {
    const lot = all.slice(0, size);
    assertClose(await lossOf([], lot, []), await lossOf(...lot.map((unit) => [unit])));
  }
  const { loss: heldOut } = await engine.evaluate();
  const { loss } = await engine.evaluate({ data: init.data, part: 'all' });
  assertClose(await lossOf(all), (900 * loss - (900 - all.length) * heldOut) / all.length);
});

test('an empty lot takes a step of noise', async (test) => {
  const { init, arrays } = privateArrays(test, 900);
  const addNoise = test.mock.fn(secretRandomness.addNoise);
  const randomness = { ...secretRandomness, addNoise, drawLot: () => [] };
  const engine = await startEngineHere(test, arrays, init, undefined, randomness);
  await engine.open(genesis);
  await engine.train({ steps: 1, round: 0 });
  const { steps, norm, spent = 0 } = await engine.encode({ base: genesis, baseHeight: 0 });
  assert.deepEqual([steps, addNoise.mock.callCount()], [1, 1]);
  assert.ok(norm > 0 && spent > 0);
});

test('a declared number of units sets the rate, and one that is far off is reported', async (test) => {
  const { init, arrays } = privateArrays(test, 100);
  const told: unknown[] = [];
  const engine = await startEngineHere(test, arrays, init, (trouble) => told.push(trouble));
  const { privacy } = await engine.open(genesis);
  assert.equal(privacy?.rate, 2 / 100);
  assert.deepEqual(told, [{ kind: 'units-miscounted', count: privacy?.units, planned: 100 }]);
});

/** 400 visits of 80 patients, one a line. */
function visitsIn(file: string, hospital: string): string {
  const visits = Array.from({ length: 400 }, (_, visit) => ({
    patient: visit % 80,
    text: `Visit ${visit} in the hospital of ${hospital}: the patient was there, and left.`,
  }));
  writeFileSync(file, visits.map((visit) => `${JSON.stringify(visit)}\n`).join(''));
  return file;
}

test('data that were trained on by one unit are known by any other, and other data are free', async (test) => {
  const folder = temporaryFolder(test);
  const train = async (file: string, words: string): Promise<void> => {
    const privacy = { guarantee: parseGuarantee(words), ledger: join(folder, 'ledger') };
    const engine = await startEngineHere(test, setting, {
      privacy,
      data: [file],
      directory: temporaryFolder(test),
    });
    await engine.open(genesis);
    await engine.train({ steps: 2, round: 0 });
    await engine.encode({ base: genesis, baseHeight: 0 });
    await engine.close();
  };
  const here = visitsIn(join(folder, 'here.jsonl'), 'Rome');
  const there = visitsIn(join(folder, 'there.jsonl'), 'Oslo');
  const byVisit = 'epsilon=8,delta=1e-4,unit=row';
  const byPatient = 'epsilon=8,delta=1e-4,unit=patient';
  const refused = (words: string) => ({
    code: 'bad-privacy',
    message: `Cannot change the privacy unit: these data are already protected with unit=${/\w+$/.exec(words)}, and budgets for different units cannot be combined. Use --privacy ${words}, or --privacy-new-cohort if the data are about other people.`,
  });
  await train(here, byVisit);
  await assert.rejects(train(here, byPatient), refused(byVisit));
  await train(there, byPatient);
  await assert.rejects(train(there, byVisit), refused(byPatient));
});

test('promises that cannot be kept are refused with the reason', async (test) => {
  for (const [words, message] of [
    ['epsilon=8,delta=0.005', /too large for 3\d\d privacy units/],
    ['epsilon=0.001,delta=1e-4', /too small for this data set/],
  ] as const) {
    const init = privacyIn(test, words);
    await assert.rejects(startEngineHere(test, setting, init), { code: 'bad-privacy', message });
  }
});

test('what was spent for each record is not taken as spent for each conversation', async (test) => {
  const table = join(temporaryFolder(test), 'chats.csv');
  const rows = Array.from({ length: 600 }, (_, index) => `${index % 300},Message ${index} of a chat\n`).join(
    '',
  );
  async function spend(init: Partial<EngineInit>, column: string): Promise<number> {
    writeFileSync(table, `${column},text\n${rows}`);
    const engine = await startEngineHere(test, setting, {
      ...init,
      data: [table],
      directory: temporaryFolder(test),
    });
    await engine.open(genesis);
    await engine.train({ steps: 1, round: 0 });
    const { spent = 0 } = await engine.encode({ base: genesis, baseHeight: 0 });
    await engine.close();
    return spent;
  }
  const [byRecord, grouped] = [0, 1].map(() => privacyIn(test, 'epsilon=8,delta=1e-4,unit=conversation')) as [
    Partial<EngineInit>,
    Partial<EngineInit>,
  ];
  const before = await spend(byRecord, 'chat');
  await assert.rejects(spend(byRecord, 'conversation'), {
    code: 'bad-privacy',
    message: /groups up to 2 records.*rename the column/,
  });
  assert.ok((await spend(byRecord, 'renamed')) > before);
  const first = await spend(grouped, 'conversation');
  assert.ok((await spend(grouped, 'conversation')) > first);
});

test('rows of arrays train with noise, all at once or one by one where the graph mixes them', async (test) => {
  for (const normalized of [false, true]) {
    const model = classifier({ dropout: 0.2, normalized });
    const arrays = settingOf(model, { data: { kind: 'arrays' }, batch: 8, rounds: 40 });
    const init = privacyIn(test, 'epsilon=8,delta=1e-4,unit=row');
    const engine = await startEngineHere(test, arrays, {
      ...init,
      data: [writeSamples(join(temporaryFolder(test), 'arrays'), 900)],
    });
    const { privacy } = await engine.open(genesis);
    assert.ok((privacy?.units ?? 0) > 750, `${privacy?.units}`);
    await engine.train({ steps: 5, round: 0 });
    const delta = await engine.encode({ base: genesis, baseHeight: 0 });
    assert.ok(delta.norm > 0 && (delta.spent ?? 0) > 0);
    assert.equal(delta.tokens, 5 * 8);
  }
});

test('a private host merges a private volunteer’s delta', (test) => checkPool(test, () => privacyIn(test)));

test("a run's seed fixes neither the lots nor the noise", async (test) => {
  async function stepWith(randomness?: typeof secretRandomness) {
    const { init, arrays } = privateArrays(test, 900);
    const run = { ...arrays.run, seed: { value: 0, founder: peer(1) } };
    const engine = await startEngineHere(test, { ...arrays, run }, init, undefined, randomness);
    await engine.open(genesis);
    await engine.train({ steps: 8, round: 0 });
    return (await engine.encode({ base: genesis, baseHeight: 0 })).blob;
  }
  const [drawLot, addNoise] = [() => [0, 1], () => undefined];
  const fixed = { ...secretRandomness, drawLot, addNoise };
  assert.equal(await stepWith(fixed), await stepWith(fixed));
  for (const secret of [undefined, { ...secretRandomness, drawLot }, { ...secretRandomness, addNoise }])
    assert.notEqual(await stepWith(secret), await stepWith(secret));
});
