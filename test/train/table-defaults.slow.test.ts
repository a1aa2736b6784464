/** What a script gets of a table's run without any option: through the commands, in the simulated world. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { watchRun } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { Updates } from '../../packages/page/src/updates.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder } from './local-peer.ts';

const here = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --on-battery --threads 1 --no-page';
const founding = `train --data cohort.csv --schema schema.toml --rounds 2 ${here}`;
const type = (line) => runMurmur(...line.split(' '));
const textOf = ({ stdout, stderr }) => `${stdout}${stderr}`.replace(/\s+/g, ' ');

async function succeeds(line) {
  const exit = await type(line);
  assert.equal(exit.code, 0, exit.stderr);
  return textOf(exit);
}

async function fails(line, message) {
  const exit = await type(line);
  assert.equal(exit.code, 1, exit.stdout);
  assert.match(textOf(exit), message);
}

function writeCohort(t) {
  enterFolder(t);
  const random = createRandom('cohort');
  const rows = Array.from({ length: 400 }, (_, row) => {
    const glucose = 70 + random.below(130);
    return `${row === 7 ? 'refused - private note' : glucose},${glucose > 160 ? 'yes' : 'no'}`;
  });
  writeFileSync('cohort.csv', ['glucose,hiv_status', ...rows].join('\n'));
  writeFileSync(
    'schema.toml',
    'label = "hiv_status"\n[columns]\nglucose = { min = 70, max = 200 }\nhiv_status = ["no", "yes"]\n',
  );
}

virtualTest(
  'only the first log has the link, and no log or public page has a cell or the label',
  async (t) => {
    writeCohort(t);
    const first = await succeeds(`${founding} --store a`);
    assert.match(first, /murmur1\w+/);
    assert.match(first, /"glucose" has other values \(see `murmur data show`\) in 1 of 400 rows/);
    const later = [];
    for (const line of [`start ${here}`, founding, `${founding} --json`])
      later.push(await succeeds(`${line} --store a`));
    assert.match(later[0], /to print the link for others: murmur link --store a/);
    assert.doesNotMatch(later.join(), /murmur1/);
    assert.doesNotMatch([first, ...later].join(), /private note/);
    assert.match(await succeeds('link --store a'), /murmur1\w+/);
    assert.match(await succeeds('data show cohort.csv --store a'), /private note/);

    const updates = new Updates(await watchRun('a'), { own: undefined, onFault: assert.ifError });
    const sent = [];
    updates.add({ send: (update) => sent.push(update) }, t.signal);
    updates.close();
    assert.equal(sent[0].picture.run.name, 'classifier');
    assert.doesNotMatch(JSON.stringify(sent), /hiv_status/);
  },
);

virtualTest('export replaces only its own unchanged file', async (t) => {
  enterFolder(t);
  for (const store of ['a', 'b'])
    await succeeds(`init --store ${store} --width 16 --layers 1 --heads 1 --context 8`);
  const refusal = /is not an earlier export of this peer or has changed since/;
  for (const file of ['model.onnx', 'model.gguf']) {
    writeFileSync(file, 'mine');
    await fails(`export ${file} --store a`, refusal);
    assert.equal(readFileSync(file, 'utf8'), 'mine');
    renameSync(file, 'mine');
    for (const _ of ['new', 'again']) await succeeds(`export ${file} --store a`);
    await fails(`export ${file} --store b`, refusal);
    writeFileSync(file, readFileSync(file).fill(0, 0, 4));
    await fails(`export ${file} --store a`, refusal);
  }
  writeFileSync('large.onnx_data', 'mine');
  await fails('export large.onnx --store a', refusal);

  writeFileSync(
    'words.txt',
    'A wren sings on the roof, and a heron wades through quiet marshland before daybreak. '.repeat(99),
  );
  await succeeds(
    'init --store c --width 16 --layers 1 --heads 1 --context 8 --vocabulary 300 --texts words.txt',
  );
  mkdirSync('words.tokenizer');
  writeFileSync(join('words.tokenizer', 'tokenizer.json'), 'mine');
  await fails('export words.onnx --store c', /tokenizer\.json: it exists/);
  assert.equal(existsSync('words.onnx'), false);
});

virtualTest('a run on a spent budget fails, and so does its export', async (t) => {
  writeCohort(t);
  const privately = `${founding} --privacy epsilon=8,unit=row`;
  await succeeds(`${privately} --store first`);
  await fails(`${privately} --store second`, /The run has trained nothing/);
  for (const path of ['model.onnx', 'folder'])
    await fails(`export ${path} --store second`, /no certified round/);
  assert.match(await succeeds('export --store second --round 0'), /after round 0/);
  assert.match(await succeeds('export first.onnx --store first'), /after round 2/);
});
