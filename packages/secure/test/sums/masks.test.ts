import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MaskKey, maskOf } from '../../src/sums/masks.ts';
import { contextOf } from '../../src/sums/transcript.ts';

const hex = (text: string) => new Uint8Array(Buffer.from(text, 'hex'));

const alice = new MaskKey(hex('77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a'));
const bob = hex('de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f');
const secret = hex('4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742');

test('MaskKey gives the vectors of RFC 7748, section 6.1', () => {
  assert.deepEqual(alice.publicKey, hex('8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a'));
  assert.deepEqual(new Uint8Array(alice.secretWith(bob)), secret);
});

test('MaskKey has no secret with a point of low order', () => {
  for (const point of [
    '00',
    '01',
    'e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800',
    `ec${'ff'.repeat(30)}7f`,
  ])
    assert.equal(alice.secretWith(hex(point.padEnd(64, '0'))), undefined);
});

test("contextOf and maskOf equal the specification in Python's cryptography", () => {
  const sites = ['alice', 'bob'];
  const context = contextOf({ run: new Uint8Array(32), sites }, [{ key: alice.publicKey }, { key: bob }], {
    step: 3,
    query: Uint8Array.of(7),
  });
  assert.deepEqual(context, hex('5e4c9c39346cfb8f8c646d43aa62f69d1ada6fa562dad539eac823f0414b4c13'));
  const mask = maskOf(secret, context, sites, 9);
  assert.deepEqual([mask[0], mask[8]], [4203413448224001378n, 7883757657075029533n]);
  assert.deepEqual(
    maskOf(secret, context, sites.toReversed(), 9),
    mask.map((value) => -value),
  );
});
