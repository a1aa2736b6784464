import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, beforeEach, describe, it } from 'node:test';
import { writeWhole, writeWholeFolder } from '../../../src/use/export/whole-folder.ts';

const facts = { run: 'some run' };

describe('writeWholeFolder', () => {
  const root = mkdtempSync(join(tmpdir(), 'murmuration-whole-'));
  after(() => rmSync(root, { recursive: true, force: true }));
  let parent: string;
  let path: string;
  beforeEach(() => {
    parent = mkdtempSync(join(root, 'test-'));
    path = join(parent, 'model');
  });

  const write = (text: string) =>
    writeWholeFolder(path, facts, async (folder) => {
      mkdirSync(join(folder, 'inner'));
      writeFileSync(join(folder, 'inner', 'file'), text);
    });
  const content = () => readFileSync(join(path, 'inner', 'file'), 'utf8');

  it('writes a folder, and replaces it as long as nobody has touched it', async () => {
    await write('first');
    await write('second');
    writeFileSync(join(path, '.DS_Store'), 'what macOS puts there');
    await write('third');
    assert.equal(content(), 'third');
    assert.deepEqual(readdirSync(parent), ['model']);
    assert.equal(JSON.parse(readFileSync(join(path, 'murmuration.json'), 'utf8')).run, facts.run);
  });

  it('takes an empty folder', async () => {
    mkdirSync(path);
    await write('first');
    assert.equal(content(), 'first');
  });

  const touched: Readonly<Record<string, (folder: string) => void>> = {
    'a changed file': (folder) => writeFileSync(join(folder, 'inner', 'file'), 'other'),
    'a new file': (folder) => writeFileSync(join(folder, 'notes.txt'), 'mine'),
    'no list of its files': (folder) => rmSync(join(folder, 'murmuration.json')),
  };
  for (const [what, touch] of Object.entries(touched))
    it(`leaves a folder with ${what} as it is, and says so`, async () => {
      await write('first');
      touch(path);
      const before = readdirSync(path, { recursive: true });
      await assert.rejects(write('second'), {
        code: 'store-exists',
        message: /Choose another folder, or move this one/,
      });
      assert.deepEqual(readdirSync(path, { recursive: true }), before);
      assert.deepEqual(readdirSync(parent), ['model']);
    });

  it('changes nothing when writing fails', async () => {
    await write('first');
    const failing = writeWholeFolder(path, facts, async (folder) => {
      writeFileSync(join(folder, 'half'), 'of it');
      throw new Error('no space left on device');
    });
    await assert.rejects(failing, /no space left/);
    assert.equal(content(), 'first');
    assert.deepEqual(readdirSync(parent), ['model']);
  });

  it('removes what a process that died has left', async () => {
    const left = join(parent, 'model.unfinished-999999999');
    mkdirSync(left);
    await write('first');
    assert.ok(!existsSync(left));
  });

  it('leaves a file as it was when writing another one fails', async () => {
    const file = join(parent, 'model.gguf');
    await writeWhole(file, async (unfinished) => writeFileSync(unfinished, 'whole'));
    await assert.rejects(
      writeWhole(file, async (unfinished) => {
        writeFileSync(unfinished, 'ha');
        throw new Error('stopped');
      }),
    );
    assert.equal(readFileSync(file, 'utf8'), 'whole');
    assert.deepEqual(readdirSync(parent), ['model.gguf']);
  });
});
