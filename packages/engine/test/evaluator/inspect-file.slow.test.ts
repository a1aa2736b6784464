import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { MiB } from '@murmuration/base';
import { type InspectionProgress, inspectFile } from '@murmuration/engine';
import {
  createGraphBuilder,
  float32Tensor,
  graphAttribute,
  int,
  type Model,
  writeModel,
} from '@murmuration/graph';

const options = {
  request: { loss: { kind: 'output' }, trains: { kind: 'all' } },
  sizes: { batch: 4, context: 6, named: {} },
  threads: 1,
} as const;

/** The mean of x·w, repeated by `grow`. */
function meanOf(grow: (builder: ReturnType<typeof createGraphBuilder>, value: string) => string): Model {
  const builder = createGraphBuilder('mean');
  builder.input('x', 'float32', ['n', 4]);
  builder.initializer(float32Tensor('w', [1, 2, 3, 4, 5, 6, 7, 8], [4, 2]));
  const grown = grow(builder, builder.node('MatMul', ['x', 'w']));
  builder.output(builder.node('ReduceMean', [grown], { keepdims: int(0) }), 'float32', []);
  return builder.model();
}

/** Adds 1 to a value so many times. */
function looped(builder: ReturnType<typeof createGraphBuilder>, value: string, turns: number): string {
  const body = builder.subgraph('body');
  body.input('turn', 'int64', []);
  const goes = body.input('goes', 'bool', []);
  const carried = body.input('carried', 'float32', ['n', 2]);
  body.output(body.node('Identity', [goes]), 'bool', []);
  body.output(body.node('Add', [carried, body.float32(1)]), 'float32', ['n', 2]);
  return builder.node('Loop', [builder.int64(turns), '', value], { body: graphAttribute(body.graph()) });
}

describe('inspectFile', () => {
  let directory = '';
  const write = (name: string, model: Model): string => {
    const path = join(directory, name);
    writeFileSync(path, writeModel(model));
    return path;
  };
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-inspect-'));
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('finds right gradients right', async () => {
    const path = write(
      'plain.onnx',
      meanOf((builder, value) => builder.node('Tanh', [value])),
    );
    const told: InspectionProgress[] = [];
    const limits = { onProgress: (progress: InspectionProgress): void => void told.push(progress) };
    const { gradients, unchecked } = await inspectFile({ ...options, path }, limits);
    assert.deepEqual(
      gradients.map(({ parameter, verdict }) => [parameter, verdict]),
      [['w', 'agrees']],
    );
    assert.deepEqual(unchecked, []);
    assert.deepEqual([...new Set(told.map(({ stage }) => stage))], ['preparing', 'stepping', 'checking']);
  });

  test('refuses what needs more memory than there is, before it runs', async () => {
    const doubled = (builder: ReturnType<typeof createGraphBuilder>, value: string): string => {
      let each = value;
      for (let time = 0; time < 40; time++) each = builder.node('Concat', [each, each], { axis: int(0) });
      return each;
    };
    const path = write('doubled.onnx', meanOf(doubled));
    await assert.rejects(inspectFile({ ...options, path }, { timeoutMs: 60_000 }), {
      name: 'EngineError',
      code: 'too-much-memory',
    });
  });

  test('ends what never ends at its time limit', { timeout: 30_000 }, async () => {
    const path = write(
      'loop.onnx',
      meanOf((builder, value) => looped(builder, value, 1e15)),
    );
    await assert.rejects(inspectFile({ ...options, path }, { timeoutMs: 2_000 }), {
      name: 'EngineError',
      code: 'timed-out',
    });
  });

  test('ends when it is told to', { timeout: 30_000 }, async () => {
    const path = write(
      'stopped.onnx',
      meanOf((builder, value) => looped(builder, value, 1e15)),
    );
    const stop = new AbortController();
    const onProgress = ({ stage }: InspectionProgress): void => {
      if (stage === 'stepping') stop.abort();
    };
    const asked = inspectFile({ ...options, path }, { signal: stop.signal, onProgress });
    await assert.rejects(asked, { code: 'closed' });
  });

  test('ends a process that was seen to take too much', {
    skip: existsSync('/proc/self/status') ? false : 'needs /proc',
    timeout: 30_000,
  }, async () => {
    const path = write(
      'watched.onnx',
      meanOf((builder, value) => looped(builder, value, 1e15)),
    );
    const asked = inspectFile({ ...options, path, memoryMaxBytes: 20 * MiB });
    await assert.rejects(asked, { code: 'too-much-memory' });
  });

  test('throws what a bad file and a bad request throw, with their codes', async () => {
    await assert.rejects(inspectFile({ ...options, path: join(directory, 'none.onnx') }), { code: 'disk' });
    const path = write(
      'named.onnx',
      meanOf((_, value) => value),
    );
    const request = { ...options.request, loss: { kind: 'output', output: 'other' } } as const;
    await assert.rejects(inspectFile({ ...options, path, request }), { code: 'bad-request' });
  });
});
