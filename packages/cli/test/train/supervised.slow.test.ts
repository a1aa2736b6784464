/** What `murmur train` reports of a new classifier. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { cnn, writeModel } from '@murmuration/graph';
import { watchRun } from '@murmuration/run';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, startMurmur } from '../murmur-process.ts';

const quiet = '--observer --listen /ip4/127.0.0.1/tcp/0 --no-mdns --threads 1 --json'.split(' ');

for (const [name, task, words, isPretrained] of [
  ['a table model', 'table', ['--schema', 'example.csv', '--label', 'outcome'], false],
  ['the built-in CNN', 'images', ['--classes', 'no,yes'], false],
  ["a founder's ONNX model", 'onnx', ['own.onnx', '--classes', 'no,yes'], true],
] as const)
  virtualTest(
    `murmur train --json prints the plan of ${name}, and log and dashboard know its origin`,
    async (t) => {
      const folder = temporaryFolder(t);
      const rows = Array.from({ length: 30 }, (_, row) => `${20 + row * 1.5},${row % 2 ? 'yes' : 'no'}\n`);
      writeFileSync(join(folder, 'example.csv'), `age,outcome\n${rows.join('')}`);
      writeFileSync(join(folder, 'own.onnx'), writeModel(cnn(2, createRandom('model'))));
      const store = join(folder, 'peer');
      const paths = words.map((word) => (word.includes('.') ? join(folder, word) : word));
      const peer = startMurmur(['train', ...paths, '--store', store, '--batch', '5', ...quiet]);
      const exit = exitOf(peer);
      const [plan, opened] = await Promise.all([
        lineOf(peer, isKind('plan')),
        lineOf(peer, isKind('opened')),
      ]).finally(() => {
        peer.kill();
        return exit;
      });
      const watch = await watchRun(store);
      const [{ run }, { model }] = [watch, watch.look().run];
      watch.close();
      assert.deepEqual(plan, {
        kind: 'plan',
        task,
        name: run.name,
        classes: ['no', 'yes'],
        batch: 5,
        accumulate: run.inner.accumulate,
        steps: run.round.steps,
        learningRate: run.inner.learningRate,
        k: run.delta.k,
        recipe: { ...plan.recipe, 'optimizer.batch': { value: 5, origin: 'flag' } },
      });
      assert.deepEqual([model.isPretrained, opened.hasGivenWeights ?? false], [isPretrained, isPretrained]);
    },
  );
