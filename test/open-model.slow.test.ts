/** An open language model as people have it on disk is taught and used by the command alone. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { folderOf, readFixture } from '../packages/models/test/setting.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { virtualTest } from './virtual-test.ts';

for (const file of ['', 'model.gguf'])
  virtualTest(`a small llama learns from text, and continues one: ${file || 'its folder'}`, async (t) => {
    const [model, store] = [join(folderOf(t, readFixture('llama')), file), join(temporaryFolder(t), 'run')];
    async function murmur(...words: string[]) {
      const { code, stdout, stderr } = await runMurmur(...words, '--store', store);
      assert.equal(code, 0, stderr);
      return stdout;
    }
    const sizes = ['--context', '16', '--batch', '2', '--steps', '2', '--rounds', '1'];
    const founded = await murmur('init', '--model', model, '--train', 'lora', ...sizes);
    assert.match(founded, /^run .*parameters, 1 rounds/m);
    const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];
    const text = join(import.meta.dirname, '../LICENSE-APACHE');
    assert.match(await murmur('start', '--until-end', '--data', text, ...here), /the run is over: round 1,/);
    assert.ok((await murmur('generate', '--prompt', 'a', '--bytes', '9')).length > 0);
  });
