import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadyPictures } from '../../src/images/ready-pictures.ts';

/** Picture i is the byte i; odd ones from 100 on are broken. */
function setting(aheadMax: number, keptMax: number) {
  const decoded: number[] = [];
  const pictures = new ReadyPictures(
    async (index) => {
      decoded.push(index);
      if (index > 100 && index % 2) throw new Error(`${index} is broken`);
      return Uint8Array.of(index);
    },
    { aheadMax, keptMax },
  );
  return { decoded, pictures };
}
const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);

test('ReadyPictures decodes each expected picture once and in order, a few ahead', async () => {
  const { decoded, pictures } = setting(3, 0);
  for (const index of upTo(10)) pictures.expect(index);
  assert.deepEqual(decoded, [0, 1, 2]);
  for (const index of upTo(10)) {
    assert.deepEqual(await pictures.read(index), Uint8Array.of(index));
    assert.deepEqual(decoded, upTo(Math.min(10, index + 4)));
  }
  await pictures.read(0);
  assert.equal(decoded.length, 11);
});

test('ReadyPictures keeps the first ones for later passes', async () => {
  const { decoded, pictures } = setting(3, 2);
  for (let pass = 0; pass < 3; pass++)
    for (const index of upTo(4)) {
      pictures.expect(index);
      await pictures.read(index);
    }
  assert.deepEqual(decoded, [0, 1, 2, 3, 2, 3, 2, 3]);
});

test('ReadyPictures goes on when nobody reads what was expected, and when a picture is broken', async () => {
  const { decoded, pictures } = setting(2, 0);
  for (const index of [101, 103, 105, 107]) pictures.expect(index);
  for (const index of upTo(20)) pictures.expect(index);
  for (const index of upTo(20)) assert.deepEqual(await pictures.read(index), Uint8Array.of(index));
  assert.equal(new Set(decoded).size, decoded.length);
  await assert.rejects(pictures.read(109), /109 is broken/);
});
