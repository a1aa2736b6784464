import assert from 'node:assert/strict';
import { evaluate, statusOf, verify } from '@murmuration/run';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { resume } from './releases/resume.ts';
import { unpack } from './releases/unpack.ts';
import { virtualTest } from './virtual-test.ts';

/** As the release reported them. */
const stores = [
  ['chat-lora', 13, 'dc53418a510cdb7e72a635ac97de8ed8c0da11846e03528e1ffbddcf510d75fd'],
  ['private-table', 12, 'a0bfe27ca9f4152e487168c8494ca658bb70a8ec5af4c1ccc1172090df88514e'],
  ['part', 12, 'b46f0a040909ba269103cae09b9e7b1fb5661526e23d595bfcff3937297d4d11'],
  ['local-part', 20, 'f9771711776316833984816aac25d71cfa69c5b9632cbe40b6e7d5d0a6daba68'],
] as const;
const [localBitsPerByte, epsilon] = [4.47753, 1.46];

for (const [name, round, stateRoot] of stores) {
  virtualTest(`${name} opens at its round and state root`, async (t) => {
    const directory = unpack(t, `d680f812/${name}`)('peer');
    const [status, verdict] = [await statusOf(directory), await verify({ directory })];
    assert.deepEqual([status.round, status.stateRoot], [round, stateRoot]);
    assert.deepEqual([verdict.fault, verdict.height, verdict.stateRoot], [undefined, round, stateRoot]);
  });

  virtualTest(`${name} resumes training, and its rounds replay`, async (t) => {
    const at = unpack(t, `d680f812/${name}`);
    const isPrivate = name === 'private-table';
    if (isPrivate) await assert.rejects(resume(at), /--privacy-spent/);
    await resume(at, isPrivate ? { privacySpent: epsilon } : {});
    const { fault, height } = await verify({ directory: at('peer'), parameters: true });
    assert.deepEqual([fault, height > round], [undefined, true]);
    if (isPrivate) assert.ok((await statusOf(at('peer'))).status.status.privacy.spent > epsilon);
  });
}

async function bitsPerByteIn(at: (name: string) => string): Promise<number> {
  const [result] = await evaluate({ directory: at('peer'), data: [at('data')], part: 'all' });
  return result.bitsPerByte;
}

virtualTest('the local part is intact, also after a start that reads the data again', async (t) => {
  const at = unpack(t, 'd680f812/local-part');
  assert.ok(Math.abs((await bitsPerByteIn(at)) - localBitsPerByte) < 1e-3);
  await resume(at, { until: 'opened' });
  assert.ok((await bitsPerByteIn(at)) < localBitsPerByte + 0.01);
});

virtualTest('the edition verifies', async (t) => {
  const { code, stdout, stderr } = await runMurmur(
    'verify',
    '--proof',
    unpack(t, 'd680f812/part')('edition.bin'),
  );
  assert.equal(code, 0, stderr);
  assert.match(stdout, /bafyreihjhak6q4kvhj4awic4v34itbqt34lf2vlt52z52ytrgahce6zbpa/);
});
