import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Cid, nameVector, undoMax } from '@murmuration/base';
import { readerOf } from '../../../../test/checkpoint-reader.ts';
import { fc } from '../../../../test/properties.ts';
import { createHead } from '../../src/parameters/create-head.ts';
import {
  applyBlock,
  expire,
  installParameters,
  nameAfter,
  type OwnInclusion,
  rewindParameters,
  settleBlock,
  undoBlock,
} from '../../src/parameters/parameters.ts';
import { describeHead, restoreHead } from '../../src/parameters/parameters-checkpoint.ts';
import { addSparse } from '../../src/sparse-delta.ts';
import {
  at,
  bits,
  block,
  close,
  errors,
  feedback,
  genesis,
  length,
  randomHead,
  randomSparse,
  sendRandom,
  shifting,
  stepTo,
  trained,
  valuesOf,
} from './heads.ts';

/** How many own deltas each block has. */
const owned = fc.array(fc.nat(2), { minLength: 1, maxLength: 6 });
const allOf = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

test('undoBlock restores the bits of θ over any chain of blocks', async () => {
  await fc.assert(
    fc.property(fc.string(), owned, (seed, owns) => {
      const head = randomHead(seed);
      const before = owns.map((count, index) => {
        const own = allOf(count).map((i) => sendRandom(head, `${seed} ${index}/${i}`, 0.5));
        const after = randomSparse(`${seed} ${index}`);
        const θ = bits(head.parameters);
        applyBlock(head, { position: at(`${index}`, index + 1), step: stepTo(after), own });
        return θ;
      });
      for (const [index, θ] of [...before.entries()].reverse()) {
        undoBlock(head, block(`${index}`));
        assert.equal(bits(head.parameters), θ);
      }
      assert.deepEqual(head.position, { block: genesis, height: 0 });
    }),
  );
});

test('undoBlock takes back all that applyBlock did', () => {
  for (const errorFeedback of [errors, shifting]) {
    const head = randomHead('undo', errorFeedback);
    const own = ['1', '2'].map((name) => sendRandom(head, name, 0.5));
    sendRandom(head, '3');
    const { sent } = head;
    const [local, e] = [head.local.slice(), bits(head.residual)];
    const shift = head.shift?.slice() ?? new Float32Array(length);
    const [after, mean] = [randomSparse('after'), randomSparse('mean')];
    applyBlock(head, { position: at('1', 1), step: stepTo(after), own, mean: [mean] });
    assert.equal(head.sent.length, 1);
    undoBlock(head, block('1'));
    assert.deepEqual(head.sent, sent);
    assert.equal(bits(head.residual), e);
    close(head.local, local);
    close(head.shift ?? new Float32Array(length), shift);
  }
});

test('send leaves θ_local at θ − ρ·e and what is on its way; the residual is what was not said', () => {
  const head = randomHead('send');
  const e = head.residual.slice();
  const d = trained(head);
  const { decoded } = sendRandom(head);
  const unsaid = e.map((value, i) => feedback * value + (d[i] as number));
  addSparse(unsaid, valuesOf(decoded), -1);
  close(head.residual, unsaid);
  assert.equal(head.ahead, errors.aheadAt(1));
  const expected = head.parameters.map((value, i) => value - head.ahead * (unsaid[i] as number));
  addSparse(expected, valuesOf(decoded), -1);
  close(head.local, expected);
  close(trained(head), new Float32Array(length));
});

test('applyBlock takes what a block has of our deltas out of θ_local, and leaves what was trained since', () => {
  const head = randomHead('rebase');
  const [first, second, third] = ['1', '2', '3'].map((name) => sendRandom(head, name));
  const since = Float32Array.from({ length }, (_, i) => i / 100);
  since.forEach((value, i) => {
    head.local[i] = (head.local[i] as number) - value;
  });
  close(trained(head), since);
  const own = [first, { ...third, clip: 0.25 }] as OwnInclusion[];
  applyBlock(head, { position: at('1', 1), step: stepTo(randomSparse('after')), own });
  assert.deepEqual(
    head.sent.map(({ delta }) => delta.blob),
    [second?.blob],
  );
  addSparse(since, valuesOf((third as OwnInclusion).decoded), 0.75);
  close(trained(head), since);
});

test('applyBlock without the own delta leaves residual, what is on its way and what was trained', () => {
  const head = randomHead('foreign');
  sendRandom(head);
  const { sent } = head;
  const before = trained(head);
  const e = bits(head.residual);
  applyBlock(head, { position: at('1', 1), step: stepTo(randomSparse('after')) });
  assert.equal(head.sent, sent);
  assert.equal(bits(head.residual), e);
  close(trained(head), before);
});

test('an expired delta is said again, and less of it when a block takes it nevertheless', () => {
  const head = randomHead('expired');
  const own = sendRandom(head, 'own', 0.5);
  const expected = new Float32Array(length);
  addSparse(expected, valuesOf(own.decoded), 1);
  expire(head, own.blob);
  close(trained(head), expected);
  applyBlock(head, { position: at('1', 1), step: stepTo(randomSparse('after')), own: [own] });
  const rest = expected.slice();
  addSparse(rest, valuesOf(own.decoded), -0.5);
  close(trained(head), rest);
  undoBlock(head, block('1'));
  assert.deepEqual(head.sent, []);
  close(trained(head), expected);
});

test('nameAfter names θ of every block that can be undone, and refuses others', () => {
  const head = randomHead('history');
  const history = [head.parameters.slice()];
  const names: Cid[] = [genesis];
  for (let height = 1; height <= 4; height++) {
    applyBlock(head, { position: at(`${height}`, height), step: stepTo(randomSparse(`${height}`)) });
    history.push(head.parameters.slice());
    names.push(block(`${height}`));
  }
  const now = bits(head.parameters);
  const after = (name: Cid): string => nameAfter(head, name).cid;
  names.forEach((name, height) => {
    assert.equal(after(name), nameVector(history[height] as Float32Array).cid);
    assert.equal(bits(head.parameters), now);
  });
  settleBlock(head, block('2'));
  assert.equal(head.applied.length, 2);
  assert.equal(after(block('2')), nameVector(history[2] as Float32Array).cid);
  assert.throws(() => after(block('1')), { code: 'unknown-parent' });
});

test('undoBlock refuses all but the newest block; applyBlock refuses more than can be undone', () => {
  const head = randomHead('limits');
  assert.throws(() => undoBlock(head, genesis), { code: 'not-undoable' });
  for (let height = 1; height <= undoMax; height++)
    applyBlock(head, { position: at(`${height}`, height), step: stepTo(randomSparse(`${height}`)) });
  assert.throws(() => undoBlock(head, block('1')), { code: 'not-undoable' });
  const next = { position: at('more', undoMax + 1), step: stepTo(randomSparse('more')) };
  assert.throws(() => applyBlock(head, next), { code: 'undo-limit' });
  settleBlock(head, block('1'));
  applyBlock(head, next);
});

test('applyBlock takes any number of empty blocks, which finality may leave behind in a stall', () => {
  const head = randomHead('stall');
  const before = bits(head.parameters);
  const empty = { indices: new Uint32Array(), values: new Float32Array() };
  for (let height = 1; height <= 4 * undoMax; height++)
    applyBlock(head, { position: at(`${height}`, height), step: stepTo(empty) });
  for (let height = 4 * undoMax; height > 0; height--) undoBlock(head, block(`${height}`));
  assert.equal(bits(head.parameters), before);
});

test('installParameters keeps what was trained and is on its way, and forgets what came before', () => {
  const head = randomHead('install');
  sendRandom(head);
  applyBlock(head, { position: at('1', 1), step: stepTo(randomSparse('after')) });
  const before = trained(head);
  const { sent } = head;
  const values = randomHead('other').parameters;
  installParameters(head, values, at('64', 64), []);
  assert.equal(bits(head.parameters), bits(values));
  close(trained(head), before);
  assert.deepEqual([head.position, head.applied, head.sent], [at('64', 64), [], sent]);
});

test('installParameters takes the own deltas of the skipped blocks out of θ_local, as applying them does', () => {
  const { parameters: values } = randomHead('other');
  const after = { indices: Uint32Array.from(values, (_, i) => i), values };
  const [applied, installed] = [randomHead('install'), randomHead('install')];
  const [own] = [applied, installed].map((head) => [sendRandom(head, '1', 0.5), sendRandom(head, '2')]) as [
    OwnInclusion[],
    unknown,
  ];
  applyBlock(applied, { position: at('64', 64), step: stepTo(after), own });
  installParameters(installed, values, at('64', 64), own);
  assert.equal(bits(installed.parameters), bits(applied.parameters));
  close(installed.local, applied.local);
  assert.deepEqual(installed.sent, []);
});

test('restoreHead gives back what describeHead kept, and it can be undone the same way', () => {
  const head = randomHead('saved', shifting);
  const [first, second] = [sendRandom(head, '1'), sendRandom(head, '2')];
  const mean = randomSparse('mean');
  applyBlock(head, {
    position: at('1', 1),
    step: stepTo(randomSparse('1')),
    own: [first, second],
    mean: [mean],
  });
  expire(head, sendRandom(head, '3').blob);
  const third = { blob: '3' as Cid, clip: 1, decoded: [randomSparse('3')] };
  applyBlock(head, { position: at('2', 2), step: stepTo(randomSparse('2')), own: [third] });
  sendRandom(head, '4');
  sendRandom(head, '5');
  const { state, arrays } = describeHead(head);
  const again = createHead(new Float32Array(length), new Float32Array(length), genesis, shifting);
  restoreHead(again, structuredClone(state), readerOf(arrays));
  assert.deepEqual(again, head);
  for (const name of ['2', '1']) {
    undoBlock(head, block(name));
    undoBlock(again, block(name));
  }
  assert.deepEqual(again, head);
});

test('rewindParameters gives θ of the fork back; θ_local − θ stays, or θ_local when the work is carried', () => {
  for (const carry of [false, true]) {
    const head = randomHead('rewind');
    const fork = head.parameters.slice();
    sendRandom(head);
    applyBlock(head, { position: at('65', 65), step: stepTo(randomSparse('block')) });
    settleBlock(head, block('65'));
    const [local, ahead] = [head.local.slice(), head.local.map((v, i) => v - (head.parameters[i] as number))];
    rewindParameters(head, fork, at('64', 64), carry);
    assert.equal(bits(head.parameters), bits(fork));
    if (carry) assert.equal(bits(head.local), bits(local));
    else
      close(
        head.local.map((v, i) => v - (fork[i] as number)),
        ahead,
      );
    assert.deepEqual([head.position, head.applied, head.sent], [at('64', 64), [], []]);
  }
});

test('applyBlock leaves θ_local where the block was carried, and undoBlock, too', () => {
  const head = randomHead('carried');
  const [parameters, local] = [head.parameters.slice(), head.local.slice()];
  applyBlock(head, { position: at('65', 65), step: stepTo(randomSparse('block')), carried: true });
  assert.equal(bits(head.local), bits(local));
  assert.notEqual(bits(head.parameters), bits(parameters));
  undoBlock(head, head.position.block);
  assert.equal(bits(head.local), bits(local));
  assert.equal(bits(head.parameters), bits(parameters));
});
