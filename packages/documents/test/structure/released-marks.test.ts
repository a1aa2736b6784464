import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../src/read-texts.ts';
import { TextMarker } from '../../src/units/text-marker.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { otherSamples, samples } from './samples.ts';

/** Recorded with the readers of commit 4a430510, which yield no blocks. */
const released: Readonly<Record<string, readonly string[]>> = {
  'a.html': ['04382a1d37f521e7'],
  'a.eml': ['04382a1d37f521e7'],
  'a.epub': ['04382a1d37f521e7'],
  'a.docx': ['2175cf4da345254c'],
  'a.odt': ['5e267e2d72a67f72'],
  'a.rtf': ['2bed4e6267c115c3'],
  'wiki.xml': ['045c16844fd31d1a'],
  'book.xml': ['2394b01eddb958ae'],
  'declared-wiki.xml': ['aeab0422fdcd33da'],
  inbox: ['f66f51c0290fa0db', 'b7a62f71509938c2'],
  'long.html': ['2772255dec93532d'],
};

for (const [name, content] of Object.entries({ ...samples, ...otherSamples }))
  test(`${name} keeps the marks by which privacy ledgers recognize it`, async (t) => {
    const path = join(temporaryFolder(t), name);
    writeFileSync(path, content);
    const [taker, marker] = [new MemoryTaker(), new TextMarker(undefined)];
    await readTexts([path], taker, { units: {}, sentMail: false });
    assert.deepEqual(
      taker.pieces.flatMap((piece) => marker.take(piece)?.unit.toString('hex', 0, 8) ?? []),
      released[name],
    );
  });
