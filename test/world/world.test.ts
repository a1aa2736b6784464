import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { lockFolder, processUsing } from '@murmuration/store';
import { inWorld } from './world.ts';

test('timers stand still while a machine sleeps, and its time of day does not', () =>
  inWorld(async (world) => {
    const [laptop, seconds] = [world.machine('laptop'), []];
    await laptop.spawn().run(() => setInterval(() => seconds.push(new Date().getUTCSeconds()), 2_000));
    await world.wait(3_000);
    laptop.sleep();
    await world.wait(10_000);
    await laptop.wake();
    await world.wait(4_000);
    assert.deepEqual(seconds, [2, 14, 16]);
  }));

test('a crash releases locks and sockets, and runs no more code', () =>
  inWorld(async (world) => {
    const laptop = world.machine('laptop');
    const [peer, file] = [laptop.spawn(), join(laptop.home, 'late')];
    await peer.run(() => [lockFolder(laptop.home), createServer().listen(80)]);
    const socket = connect(80).resume();
    await once(socket, 'connect');
    assert.equal(processUsing(laptop.home), peer.pid);
    await peer.run(() => void writeFile(file, '').finally(assert.fail));
    laptop.crash();
    await once(socket, 'close');
    assert.deepEqual([processUsing(laptop.home), existsSync(file)], [undefined, false]);
    await assert.rejects(once(connect(80), 'connect'), { code: 'ECONNREFUSED' });
  }));

test("a socket emits its error before any other event can run, and closes later, like Node's", async () => {
  const story = async () => {
    const server = createServer().listen(0);
    await once(server, 'listening');
    const [socket, events] = [connect(server.address().port), []];
    await once(socket, 'connect');
    const closed = new Promise((resolve) => socket.on('close', resolve));
    for (const event of ['error', 'close']) socket.on(event, () => events.push(event));
    socket.destroy(new Error('lost'));
    await new Promise(process.nextTick);
    events.push('next tick');
    await closed;
    server.close();
    return events;
  };
  assert.deepEqual(await story(), ['error', 'next tick', 'close']);
  assert.deepEqual(await inWorld(story), ['error', 'next tick', 'close']);
});

test('a full disk fails the writes of one machine', () =>
  inWorld(async (world) => {
    const write = () => writeFile(join(world.folder, 'file'), 'text');
    world.machine('full').freeBytes = 0;
    await assert.rejects(world.machine('full').command(write), { code: 'ENOSPC' });
    await world.machine('other').command(write);
  }));

test('a seed decides all randomness, and a world leaves Node as it was', async () => {
  const before = [Date, Math.random, setInterval, connect, writeFile, process.env];
  const draw = (seed: string) => inWorld(async () => [Math.random(), randomUUID()], { seed });
  assert.deepEqual(await draw('a'), await draw('a'));
  assert.notDeepEqual(await draw('a'), await draw('b'));
  assert.deepEqual([Date, Math.random, setInterval, connect, writeFile, process.env], before);
});
