/** The PyTorch trainer neither computes nor counts padding, and its steps stay those of the engine. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runIdOf } from '@murmuration/base';
import { createRun } from '@murmuration/peer';
import { startEngineHere } from '../packages/engine/test/setting.ts';
import { prepare } from '../packages/engine/test/training/replayed-steps.ts';
import { classifierFromEncoder } from '../packages/run/src/prepare/classifier-from-encoder.ts';
import { genesis, peer } from './run-setting.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { encoderFolder, tinyEncoders } from './tiny-encoders.ts';
import { torchForks } from './torch-forks.ts';
import { torchPython } from './torch-python.ts';

const python = torchForks();

function writer(t: TestContext): (name: string, content: string | Uint8Array) => string {
  const folder = temporaryFolder(t);
  return (name, content) => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
}

function decoder(t: TestContext) {
  const { first: _, setting, ...files } = prepare({ trains: { kind: 'lora', rank: 2 } }, temporaryFolder(t));
  const run = { ...setting.run, fineTuning: undefined };
  const lines = Array.from({ length: 40 }, (_, row) =>
    JSON.stringify({ prompt: `${row}`, completion: 'a '.repeat(1 + (row % 3)) }),
  );
  return { ...files, setting: { ...setting, run }, data: [writer(t)('chats.jsonl', lines.join('\n'))] };
}

async function encoder(t: TestContext) {
  const write = writer(t);
  const { model } = await classifierFromEncoder({
    path: encoderFolder(t, tinyEncoders.bert),
    text: 'note',
    label: 'outcome',
    classes: ['good', 'bad'],
    trains: { kind: 'all' },
    frozenBits: 32,
    context: 60,
  });
  const inner = { optimizer: { kind: 'sgd', momentum: 0, nesterov: false } } as const;
  const { run, blobs } = createRun({
    name: 'notes',
    nonce: '0'.repeat(32),
    founders: [peer(1)],
    model,
    inner,
  });
  const rows = Array.from(
    { length: 200 },
    (_, row) => `${'the is '.repeat(row % 3)}${row},${row % 2 ? 'good' : 'bad'}`,
  );
  return {
    setting: { run, runId: runIdOf(run), graph: blobs.get(run.model.graph) as Uint8Array },
    weights: { initial: write('initial', blobs.get(run.initial.tensors) as Uint8Array) },
    tokenizer: write('tokenizer', model.tokenizer as Uint8Array),
    data: [write('notes.csv', ['note,outcome', ...rows].join('\n'))],
  };
}

/** The graph's code, which logs the width of each micro-batch that it trains on. */
const logging = (imported: string): string => `
from murmuration_trainer.graph_model import ${imported}
def loss(module, inputs):
    if module.training:
        with open(__file__ + ".log", "a") as log:
            print(next(iter(inputs.values())).shape[1], file=log)
    return module(inputs)
`;

for (const [name, create, imported, width] of [
  ['a decoder', decoder, '*', 32],
  ['an encoder', encoder, '*', 32],
  ['code for one length', decoder, 'build, parameters', 60],
] as const)
  test(`PyTorch trains ${name} on ${width} of 60 columns, and counts the engine's tokens`, {
    skip: torchPython.skip,
    timeout: 240_000,
  }, async (t) => {
    const { setting, ...files } = await create(t);
    const code = writer(t)('logged.py', logging(imported));
    const trainer = { command: [...python(), '-m', 'murmuration_trainer', `--model=${code}`] };
    async function trained(changes: object) {
      const engine = await startEngineHere(t, setting, { ...files, ...changes });
      try {
        await engine.open(genesis);
        const { loss } = await engine.train({ steps: 3, round: 0 });
        const { tokens, norm } = await engine.encode({ base: genesis, baseHeight: 0 });
        return { loss, tokens, norm };
      } finally {
        await engine.close();
      }
    }
    const [expected, got] = [await trained({}), await trained({ trainer })];
    assert.equal(got.tokens, expected.tokens);
    assert.deepEqual(new Set(readFileSync(`${code}.log`, 'utf8').match(/\d+/g)), new Set([`${width}`]));
    for (const key of ['loss', 'norm'] as const)
      assert.ok(Math.abs(got[key] / expected[key] - 1) < 1e-2, `${key}: ${got[key]} and ${expected[key]}`);
  });
