import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { otherFormat, thisRelease } from '@murmuration/base';

test("thisRelease has the version of the root's package.json", () => {
  const root = new URL('../../../package.json', import.meta.url);
  const { version } = JSON.parse(readFileSync(root, 'utf8')) as { version: string };
  assert.equal(thisRelease.version, version);
});

test('otherFormat says what to do: update, or use what an earlier version left with that version', () => {
  assert.match(
    otherFormat('this run', 3, 2),
    /^this run needs format 3, but murmur .* has format 2\. Update murmur\.$/,
  );
  assert.match(otherFormat('this run', 1, 2), /needs format 1, .*\. Use the version that created it\.$/);
});
