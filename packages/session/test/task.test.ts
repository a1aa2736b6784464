import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Deferred, Runner, type Task, wait } from '../src/task.ts';

function resolved<Value>(value: Value): Deferred<Value> {
  const deferred = new Deferred<Value>();
  deferred.resolve(value);
  return deferred;
}

test('Runner finishes a task of many synchronous answers without growing the stack', () => {
  let sum = 0;
  function* count(): Task {
    for (let turn = 0; turn < 100_000; turn++) sum += yield* wait(resolved(1));
  }
  new Runner(assert.ifError).spawn(count());
  assert.equal(sum, 100_000);
});

test('Runner resumes no task while another one runs', () => {
  const runner = new Runner(assert.ifError);
  const answer = new Deferred();
  const order: string[] = [];
  function* waiter(): Task {
    yield answer;
    order.push('resumed');
  }
  function* answerer(): Task {
    yield;
    answer.resolve();
    order.push('answered');
  }
  runner.spawn(waiter());
  runner.spawn(answerer());
  assert.deepEqual(order, ['answered', 'resumed']);
});

test('Runner throws a rejection into the task, and reports what the task does not catch', () => {
  const failures: unknown[] = [];
  const answer = new Deferred();
  function* wrap(): Task {
    try {
      yield answer;
    } catch (error) {
      throw `wrapped ${error}`;
    }
  }
  new Runner((error) => failures.push(error)).spawn(wrap());
  answer.reject('disk-full');
  assert.deepEqual(failures, ['wrapped disk-full']);
});

test('Runner runs nothing after kill, not even what was ready', () => {
  const runner = new Runner(assert.ifError);
  const done: number[] = [];
  function* count(): Task {
    for (const step of [1, 2, 3]) {
      done.push(step);
      if (step === 2) runner.kill();
      yield;
    }
  }
  runner.spawn(count());
  runner.spawn(count());
  assert.deepEqual(done, [1, 2]);
});
