/** The tutorials' commands, as written, with the installed package and a real model, on a machine that is alone in its LAN. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { downloadModel } from '@murmuration/hub';
import { packInto } from '../scripts/install-package.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';
import { followTutorial } from './installed/tutorial.ts';
import { commandsIn, createUser, type User } from './installed/user.ts';
import { torchPython } from './torch-python.ts';

const namespace = `mm${process.pid}-tutorials`;
const ip = (line: string) => execFileSync('ip', line.split(' '));

describe('the tutorial', { skip: whyNoNamespaces() ?? torchPython.skip }, () => {
  let home: string;
  let user: User;

  before(async () => {
    home = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-tutorials-')));
    ip(`netns add ${namespace}`);
    for (const line of [
      'link add lan type veth peer name wall',
      'address add 192.168.7.2/24 dev lan',
      ...['lo', 'lan', 'wall'].map((device) => `link set ${device} up`),
      'route add 224.0.0.0/4 dev lan',
    ])
      ip(`-n ${namespace} ${line}`);
    // The namespace has no way out, so the model must be in the cache.
    await downloadModel({ repository: 'HuggingFaceTB/SmolLM2-135M-Instruct' });
    user = await createUser(
      home,
      { MURMUR_PRIVACY_LEDGER: join(home, 'privacy') },
      dirname(torchPython.path),
    );
    packInto(home);
    await user.type(commandsIn('docs/install.md', 'Install')[0] ?? '');
  });

  after(() => {
    rmSync(home, { recursive: true, force: true });
    ip(`netns delete ${namespace}`);
  });

  for (const page of readdirSync(new URL('../docs/tutorials', import.meta.url)))
    test(`${page} runs from top to bottom`, { timeout: 1_200_000 }, async ({ signal }) => {
      const cwd = join(home, page.replace('.md', ''));
      mkdirSync(cwd);
      const shell = ['ip', 'netns', 'exec', namespace, 'bash'];
      await followTutorial(`docs/tutorials/${page}`, { shell, cwd, env: user.env, signal });
    });
});
