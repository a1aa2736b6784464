import assert from 'node:assert/strict';
import { mkdirSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { dataRevision } from '../src/data-revision.ts';
import { findFiles } from '../src/selection/find-files.ts';

function write(folder: string, ...names: string[]): void {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), name);
  }
}

for (const pattern of ['', '**/*.txt'])
  test(`dataRevision changes with each file of a ${pattern ? 'pattern' : 'folder'}`, async (t) => {
    const folder = temporaryFolder(t);
    const changes = [
      () => write(folder, 'a.txt'),
      () => write(folder, 'below/b.txt'),
      () => utimesSync(join(folder, 'below/b.txt'), 5, 5),
      () => renameSync(join(folder, 'a.txt'), join(folder, 'below/a.txt')),
      () => rmSync(join(folder, 'below/b.txt')),
      () => rmSync(folder, { recursive: true }),
    ];
    const seen = new Set<string>();
    for (const change of changes) {
      change();
      seen.add(await dataRevision([join(folder, pattern)]));
    }
    assert.equal(seen.size, changes.length);
  });

test('dataRevision ignores what a peer writes among its data, and findFiles does not read its folders', async (t) => {
  const folder = temporaryFolder(t);
  write(folder, 'a.txt');
  const revision = (): Promise<string> => dataRevision([folder], { ignored: [join(folder, 'ledger')] });
  const before = await revision();
  write(folder, 'peer/key', 'peer/ledger.sqlite', 'model/config.json', 'model/model.safetensors');
  assert.deepEqual(findFiles([folder]).files, [join(folder, 'a.txt')]);
  write(folder, 'ledger/spent', 'peer.log', 'model.onnx', '.a.txt.swp', '~$a.xlsx', 'events.out.tfevents.1');
  write(folder, 'model.card.md', 'model.tokenizer/tokenizer.json');
  symlinkSync(folder, join(folder, 'loop'), 'junction');
  assert.equal(await revision(), before);
});
