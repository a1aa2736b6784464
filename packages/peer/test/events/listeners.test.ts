import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Listeners } from '../../src/events/listeners.ts';
import type { PeerEvent } from '../../src/events/peer-event.ts';

const skipped = (view: number): PeerEvent => ({ kind: 'skipped', view });

test('Listeners come and go, and each hears what happens in between', () => {
  const listeners = new Listeners();
  const heard: string[] = [];
  const listener = (event: PeerEvent): void => void heard.push(event.kind);
  const stop = listeners.add(listener);
  const stopAgain = listeners.add(listener);
  listeners.tell(skipped(1));
  assert.equal(heard.length, 2);
  stop();
  stop();
  listeners.tell(skipped(2));
  assert.equal(heard.length, 3, 'the same function, added twice, was stopped once');
  stopAgain();
  listeners.tell(skipped(3));
  assert.equal(heard.length, 3);
});

test('Listeners that fail, at once or later, are told of once and keep nobody from hearing', async () => {
  const listeners = new Listeners();
  const heard: number[] = [];
  const warnings: string[] = [];
  const note = ({ message }: Error): void => void warnings.push(message);
  process.on('warning', note);
  listeners.add(() => {
    throw new Error('broken');
  });
  listeners.add(async () => {
    throw new Error('broken later');
  });
  listeners.add((event) => heard.push(event.kind === 'skipped' ? event.view : -1));
  const warned = once(process, 'warning');
  listeners.tell(skipped(1));
  listeners.tell(skipped(2));
  assert.deepEqual(heard, [1, 2]);
  await warned;
  await new Promise((resolve) => setImmediate(resolve));
  process.off('warning', note);
  assert.equal(warnings.length, 2);
  assert.match(warnings[0] ?? '', /A listener for the event "skipped" failed\. The peer continues/);
});
