import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { type EvaluationSet, measureSet, shippedSet } from '@murmuration/datasets';
import { textModel } from '@murmuration/peer';
import { loadRuntime } from '@murmuration/training';
import {
  type ChosenSet,
  evaluateSets,
  exportModel,
  found,
  type SetProgress,
  setsToFoundWith,
} from '../../src/index.ts';
import { withFile } from '../../src/use/evaluate-file.ts';
import { withOffline } from '../../src/use/use-model.ts';

const model = textModel({ context: 32, width: 16, layers: 1, heads: 2 });
const question = { question: 'Is it late?', choices: ['no', 'yes'], answer: 1 };

describe('the evaluation sets of a run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-sets-'));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const store = join(directory, 'peer');
  const questions = join(directory, 'late.jsonl');
  writeFileSync(questions, `${JSON.stringify(question)}\n`);

  test('are in its settings, and measured as in its model when that is exported', async () => {
    const chosen = [{ path: 'fluency-es', limit: 0.4 }, { path: questions }];
    const { run } = await found({
      directory: store,
      name: 'measured',
      model,
      evaluation: { every: 2, sets: await setsToFoundWith(chosen) },
    });
    assert.deepEqual(
      run.evaluation?.sets.map(({ name, kind, limit }) => [name, kind, limit]),
      [
        ['fluency-es', 'choices', { atLeast: 400_000 }],
        ['late.jsonl', 'choices', undefined],
      ],
    );
    const results = await evaluateSets({ directory: store });
    assert.deepEqual(
      results.map(({ name, items, limit }) => [name, items, limit]),
      [
        ['fluency-es', 40, { atLeast: 400_000 }],
        ['late.jsonl', 1, undefined],
      ],
    );
    const file = join(directory, 'model.onnx');
    await exportModel({ directory: store, file });
    const shares: number[] = [];
    const onProgress = ({ share }: SetProgress): void => void shares.push(share);
    const fromFile = await evaluateSets({ file, sets: ['fluency-es', questions], onProgress });
    assert.deepEqual([shares.length, shares[0], shares[10], shares.at(-1)], [23, 0, 0.5, 1]);
    const whole = await withFile(file, async (opened) => {
      const passes = measureSet(opened, shippedSet('fluency-es') as EvaluationSet);
      for (;;) {
        const pass = await passes.next();
        if (pass.done) return pass.value;
      }
    });
    assert.deepEqual(whole, { value: fromFile[0]?.value, items: 40 });
    assert.deepEqual(
      fromFile.map(({ value }) => value),
      results.map(({ value }) => value),
    );
  });

  test('of prompts are batched, with the result of the engine, also beyond the context', async (t) => {
    const place = { directory: join(directory, 'prompted') };
    await found({ ...place, name: 'prompted', model });
    const items = [...'abcdefghijklmnop'].map((letter, at) => ({
      prompt: letter.repeat(2 * at + 1),
      must: ['/[a-h]/'],
      mustNot: [],
      bytes: 4,
    }));
    const [path, file] = [join(directory, 'prompts.jsonl'), join(directory, 'prompted.onnx')];
    writeFileSync(path, items.map(({ mustNot, ...item }) => JSON.stringify(item)).join('\n'));
    await exportModel({ ...place, file });
    const [expected] = await withOffline(place, ({ engine }) =>
      engine.evaluateSets([{ kind: 'prompts', items }]),
    );
    const { mock } = t.mock.method((await loadRuntime()).InferenceSession.prototype, 'run');
    for (const where of [place, { file }]) {
      mock.resetCalls();
      const [result] = await evaluateSets({ ...where, sets: [path], threads: 1 });
      assert.equal(result.value, expected.value);
      assert.ok(mock.calls.some(({ arguments: [feeds] }) => feeds.tokens.dims[0] > 1));
    }
  });

  test('have limits in the unit of their kind', async () => {
    const text = join(directory, 'novel.txt');
    writeFileSync(text, 'It was late.\n');
    const limitsOf = async (path: string, limit: ChosenSet['limit']) =>
      (await setsToFoundWith([{ path, ...(limit !== undefined && { limit }) }])).map((set) => set.limit);
    assert.deepEqual(await limitsOf('fluency', '40%'), [{ atLeast: 400_000 }]);
    assert.deepEqual(await limitsOf(text, 2.5), [{ atMost: 2_500_000 }]);
    for (const limit of ['95%', 0, 99_999] as const)
      await assert.rejects(limitsOf(text, limit), {
        code: 'bad-option',
        message: /bits per byte, such as 2\.5/,
      });
    for (const limit of ['0%', 40] as const)
      await assert.rejects(limitsOf('fluency', limit), {
        code: 'bad-option',
        message: /such as 0\.4 or 40%/,
      });
  });

  test('are refused twice, and where there are none', async () => {
    const twice = [{ path: 'fluency' }, { path: 'fluency', limit: 0.6 }, { path: 'manners', limit: 0.9 }];
    await assert.rejects(setsToFoundWith(twice), {
      code: 'bad-option',
      message: /fluency: given more than once/,
    });
    await assert.rejects(setsToFoundWith([{ path: 'fluency-xx' }]), {
      code: 'bad-option',
      message: /^Evaluation set fluency-xx: .* are fluency, .*manners/,
    });
    const many = Array.from({ length: 9 }, (_, index) => ({ path: `${index}` }));
    await assert.rejects(setsToFoundWith(many), { message: /at most 8 evaluation sets, got 9/ });
  });

  test('are refused where the model writes no text', async () => {
    const sets = await setsToFoundWith([{ path: questions }]);
    const { graph } = model;
    const [tokens, ...others] = graph.graph.inputs;
    const fixed = { ...tokens, shape: [8, 32] } as NonNullable<typeof tokens>;
    const inputs = [fixed, ...others];
    await assert.rejects(
      found({
        directory: join(directory, 'fixed'),
        name: 'fixed',
        model: { ...model, graph: { ...graph, graph: { ...graph.graph, inputs } } },
        evaluation: { every: 2, sets },
      }),
      { code: 'not-a-text-model', message: /^Cannot use evaluation sets .*has the fixed shape/ },
    );
  });

  test('are asked for where a run has none', async () => {
    const bare = join(directory, 'bare');
    await found({ directory: bare, name: 'bare', model });
    await assert.rejects(evaluateSets({ directory: bare }), { code: 'no-data' });
  });
});
