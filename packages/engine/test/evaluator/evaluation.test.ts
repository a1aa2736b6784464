import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inputsOfSamples } from '@murmuration/datasets';
import { createEvaluation } from '../../src/evaluator/evaluation.ts';
import { joinedRows } from '../../src/evaluator/forward-passes.ts';

/** A token's loss is its target. */
async function evaluate(join?) {
  let runs = 0;
  async function run(_, { targets }) {
    runs++;
    const counted = Array.from(targets.data, Number).filter((target) => target >= 0);
    return [counted.reduce((sum, target) => sum + target) / counted.length];
  }
  const batches = Array.from({ length: 30 }, (_, at) => ({
    inputs: inputsOfSamples([new Uint32Array(41 + at).fill(at)], -1),
    weight: 40 + at,
    bytes: 100,
  })).values();
  const job = createEvaluation({ program: { run }, parameters: {}, batches, join });
  while (!(await job.slice()));
  const { loss, ...result } = job.result();
  return { ...result, loss: loss.toFixed(9), runs };
}

test('createEvaluation has the same result and digest for joined conversations, in fewer runs', async () => {
  assert.deepEqual(await evaluate((all) => joinedRows(all, -1)), { ...(await evaluate()), runs: 3 });
});
