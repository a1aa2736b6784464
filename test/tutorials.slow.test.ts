/** The tutorials' commands with tiny models and few rounds. `tutorials.release.test.ts` checks what the real models learn. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../packages/models/test/setting.ts';
import { bounded } from './bounded.ts';
import { envWithCommand } from './bundled-command.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';
import { Processes, run } from './harness/namespaces.ts';
import { writeFiles } from './installed/data-files.ts';
import { type Edits, followTutorial } from './installed/tutorial.ts';
import { rowsOf } from './rows.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { tinyEncoders, writeEncoder } from './tiny-encoders.ts';
import { rows } from './tutorials.slow.rows.ts';

const edits: Record<string, Edits> = {
  'add-a-language.md': {
    '--rounds 6': '--rounds 2',
    'esperanto…* …': 'esperanto',
    '— part latin': '— part ',
  },
  'private-classifier.md': { '2,card,': '2,', '3,login,': '3,' },
};

const lan = `ip link add lan type veth peer name wall; ip address add 192.168.7.2/24 dev lan
  ip link set lan up; ip link set wall up; ip route add 224.0.0.0/4 dev lan`;

for (const page of rowsOf(import.meta.url, rows))
  test(`the commands of ${page} work`, { ...bounded, skip: whyNoNamespaces() }, async (t) => {
    const processes = new Processes();
    t.after(() => processes.end());
    const cwd = realpathSync(temporaryFolder(t));
    const { prefix } = await processes.namespace('/etc/hosts');
    run([...prefix, 'sh', '-ec', lan]);
    // A folder takes precedence over a model of Hugging Face.
    writeFiles(join(cwd, 'HuggingFaceTB/SmolLM2-135M-Instruct'), Object.fromEntries(readFixture('llama')));
    writeEncoder(join(cwd, 'sentence-transformers/all-MiniLM-L6-v2'), tinyEncoders.bert);
    const reader = { shell: [...prefix, 'bash'], cwd, env: envWithCommand(cwd), signal: t.signal };
    await followTutorial(`docs/tutorials/${page}`, reader, edits[page]);
  });
