/**
 * Writes the wire fixtures anew, one for each format. A change of these bytes changes docs/protocol and the version in
 * the same commit.
 */
import { writeFileSync } from 'node:fs';
import {
  claimsFixture,
  endingFixture,
  sparesFixture,
  strangersFixture,
  trustedFixture,
  wireFixture,
} from '../../packages/protocol/test/wire-fixture.ts';

for (const [name, fixture] of [
  ['wire-1.json', wireFixture()],
  ['wire-2.json', endingFixture()],
  ['wire-3.json', sparesFixture()],
  ['wire-4.json', claimsFixture()],
  ['wire-5.json', strangersFixture()],
  ['wire-6.json', trustedFixture()],
] as const) {
  const target = new URL(`../../packages/protocol/test/fixtures/${name}`, import.meta.url);
  writeFileSync(target, `${JSON.stringify(fixture, null, 2)}\n`);
}
