import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseGuarantee } from '@murmuration/privacy';
import { genesis, type Setting, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { torchForks } from '../../../test/torch-forks.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { until } from '../../../test/until.ts';
import type { EngineInit } from '../src/engine.ts';
import { type DataKind, dataKinds, visitsOf } from './neighbours.ts';
import { startEngineHere } from './setting.ts';
import { prepare } from './training/replayed-steps.ts';

const options = { skip: torchPython.skip, timeout: 400_000 };
const python = torchForks();

/** The PyTorch trainer, with a log of its messages. It exits in place of the message `diesAt`. */
const logging = (log: string, diesAt: string): string => `
import os, runpy
from murmuration_trainer import serve
serve.PROGRESS_SECONDS = 0
say = serve.Connection.say
def logged(self, kind, **values):
    if kind == "${diesAt}": os._exit(1)
    with open(${JSON.stringify(log)}, "a") as file: print(kind if values.get("lengths", 1) else "declined", file=file)
    say(self, kind, **values)
serve.Connection.say = logged
runpy.run_module("murmuration_trainer", run_name="__main__")
`;

type Run = Partial<EngineInit> & { readonly setting: Setting };

async function open(t: TestContext, { setting, ...init }: Run) {
  const engine = await startEngineHere(t, setting, init);
  t.after(() => engine.close().catch(() => undefined));
  await engine.open(genesis);
  return engine;
}

async function openTorch(t: TestContext, run: Run, { ranks = 1, words = [] as string[], diesAt = '' } = {}) {
  const folder = temporaryFolder(t);
  const [script, log] = [join(folder, 'logged.py'), join(folder, 'log')];
  writeFileSync(script, logging(log, diesAt));
  const engine = await open(t, { ...run, trainer: { command: [...python(ranks), script, ...words] } });
  const count = (kind: string): number => readFileSync(log, 'utf8').split(kind).length - 1;
  return { engine, count };
}

function assertNear(found: unknown, expected: unknown, path = ''): void {
  if (typeof expected === 'number')
    assert.ok(
      Math.abs((found as number) - expected) <= 1e-4 * (1 + Math.abs(expected)),
      `${path}: ${found}, not ${expected}`,
    );
  else if (expected instanceof Object)
    for (const [key, value] of Object.entries(expected))
      assertNear((found as Record<string, unknown>)[key], value, `${path}.${key}`);
  else assert.equal(found, expected, path);
}

async function classifier(t: TestContext): Promise<Run> {
  const kind = dataKinds.arrays as DataKind;
  const folder = join(temporaryFolder(t), 'data');
  mkdirSync(folder);
  await kind.write(folder, visitsOf(32, 'trainer'));
  const model = kind.model({ dropout: 0.3, normalized: true });
  return { setting: settingOf(model, { data: kind.data, batch: 8 }), data: [folder] };
}

const all = { part: 'all' } as const;

for (const [name, recipe, how] of [
  ['study material with LoRA', { trains: { kind: 'lora', rank: 2 } }, {}],
  [
    'text with FSDP',
    { trains: { kind: 'all' }, readsWindows: true },
    { ranks: 2, words: ['--model=graph', '--parallel=fsdp'] },
  ],
] as const)
  test(`PyTorch evaluates ${name} as the engine does`, options, async (t) => {
    const { first, ...run } = prepare({ ...recipe, replay: 0 }, temporaryFolder(t));
    const [own, { engine, count }] = [await open(t, run), await openTorch(t, run, how)];
    const part = 'readsWindows' in recipe ? 'all' : 'held-out';
    const uses: readonly ((each: typeof own) => Promise<unknown>)[] = [
      (each) => each.evaluate({ part, bytesMax: 600 }),
      (each) => each.evaluate({ part, bytesMax: 600, parameters: 'local', withKept: true }),
      (each) => each.evaluateSets([{ kind: 'text', items: [{ text: 'It is the Aare' }] }]),
    ];
    for (const use of uses) {
      for (const each of [own, engine]) await each.train({ steps: 2, round: 0 });
      const before = count('evaluated');
      assertNear(await use(engine), await use(own));
      assert.ok(count('evaluated') > before);
    }
    assert.equal(count('declined'), 0);
  });

test(
  'An evaluation interrupts PyTorch and changes no bit of the delta; the CPU takes over after a crash',
  options,
  async (t) => {
    const run = await classifier(t);
    const { engine, count } = await openTorch(t, run);
    const expected = await (await open(t, run)).evaluate(all);
    assert.ok(expected.classification);
    const plan = { steps: 500, round: 0 };
    const training = engine.train(plan);
    await until('a step', () => count('progress') > 0);
    assertNear(await engine.evaluate(all), expected);
    await training;
    assert.deepEqual([count('trained'), count('declined'), count('evaluated') > 1], [2, 0, true]);

    const { engine: other } = await openTorch(t, run, { diesAt: 'evaluated' });
    await other.train(plan);
    const local = { ...all, parameters: 'local' } as const;
    assertNear((await other.evaluate(local)).loss, (await engine.evaluate(local)).loss);
    const from = { base: genesis, baseHeight: 0 };
    assert.equal((await engine.encode(from)).blob, (await other.encode(from)).blob);
    assert.equal((await other.train({ steps: 1, round: 0 })).step, 501);
  },
);

test('PyTorch evaluates between private steps', options, async (t) => {
  const run = await classifier(t);
  const guarantee = parseGuarantee('epsilon=8,unit=patient');
  const privately = (): Run => ({
    ...run,
    privacy: { guarantee, ledger: join(temporaryFolder(t), 'ledger'), declaredUnits: 30 },
  });
  const { engine, count } = await openTorch(t, privately());
  const [, found] = await Promise.all([engine.train({ steps: 3, round: 0 }), engine.evaluate(all)]);
  assertNear(found, await (await open(t, privately())).evaluate(all));
  assert.deepEqual([count('declined'), count('evaluated') > 0], [0, true]);
});
