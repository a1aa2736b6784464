/** `test/tensorboard.release.test.ts` reads such files with TensorBoard. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { placeOfScalar } from '../../src/tensorboard/event-messages.ts';
import { readRecords, recordOf } from '../../src/tensorboard/records.ts';
import { openScalarLog } from '../../src/tensorboard/scalar-log.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-scalars-'));
after(() => rmSync(directory, { recursive: true, force: true }));

const points = (tag: string, ...steps: number[]) => steps.map((step) => ({ tag, step, value: 1, timeMs: 0 }));
const pointsIn = (folder: string): readonly string[] =>
  readdirSync(folder)
    .sort()
    .flatMap((name) =>
      [...readRecords(readFileSync(join(folder, name)))].flatMap((each) => placeOfScalar(each) ?? []),
    )
    .map(({ tag, step }) => `${tag}${step}`);

test("recordOf writes the bytes of TensorBoard's RecordWriter", () => {
  assert.equal(
    recordOf(Buffer.from('123456789')).toString('hex'),
    '090000000000000037f97139313233343536373839e5b08ac7',
  );
});

test('openScalarLog continues each curve where it ends, wherever a crash has cut or zeroed the file', () => {
  const all = [...points('a', 0, 1, 300), ...points('é', 0)];
  const whole = join(directory, 'whole');
  openScalarLog(whole).add(all);
  const [name = ''] = readdirSync(whole);
  const bytes = readFileSync(join(whole, name));
  for (let length = 0; length <= bytes.length; length += 3)
    for (const torn of [bytes.subarray(0, length), Buffer.from(bytes).fill(0, length)]) {
      const folder = mkdtempSync(join(directory, 'torn-'));
      writeFileSync(join(folder, name), torn);
      const log = openScalarLog(folder);
      log.add(all);
      log.add([...all, ...points('é', 1)]);
      assert.deepEqual(pointsIn(folder), ['a0', 'a1', 'a300', 'é0', 'é1'], `${length}`);
    }
});

test('openScalarLog reads only the latest files of a long run, and repeats no point', () => {
  const folder = join(directory, 'long');
  const log = openScalarLog(folder, 100);
  log.add(points('b', 0));
  for (let step = 0; step < 12; step++) log.add(points('a', step));
  const before = pointsIn(folder);
  const reopened = openScalarLog(folder, 100);
  assert.equal(reopened.nextStep('b'), 12);
  reopened.add([...points('a', 11, 12), ...points('b', 0, 12)]);
  assert.deepEqual(pointsIn(folder), [...before, 'a12', 'b12']);
});
