import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { xsalsa20 } from '@noble/ciphers/salsa.js';
import { Keystream, loadSodium } from '../../src/node/keystream.ts';

for (const isNative of [true, false])
  test(`Keystream gives XSalsa20 in pieces of any length, ${isNative ? 'with' : 'without'} libsodium`, async () => {
    const sodium = await loadSodium();
    assert.ok(sodium);
    const [key, nonce, plain] = [randomBytes(32), randomBytes(24), randomBytes(100_000)];
    const stream = new Keystream(key, nonce, isNative ? sodium : undefined);
    const ends = [0, 0, 1, 63, 64, 64, 128, 129, 130, 700, 70_000, plain.length];
    const pieces = ends.slice(1).map((end, at) => stream.apply(plain.subarray(ends[at], end)));
    assert.ok(Buffer.concat(pieces).equals(xsalsa20(key, nonce, plain)));
  });
