/** The tutorials' commands, as written, with the installed package and a real model, on a machine that is alone in its LAN. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { downloadModel } from '@murmuration/models/hub';
import { whyNoNamespaces } from './harness/lan/lan.ts';
import { assertFriendsLearned } from './installed/friends-quiz.ts';
import { createUserWithPackage } from './installed/installation.ts';
import { followTutorial } from './installed/tutorial.ts';
import type { User } from './installed/user.ts';
import { rowsOf } from './rows.ts';
import { torchPython } from './torch-python.ts';
import { rows } from './tutorials.release.rows.ts';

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
    // The namespace has no way out, so the models must be in the cache.
    await downloadModel({ repository: 'HuggingFaceTB/SmolLM2-135M-Instruct' });
    await downloadModel({ repository: 'sentence-transformers/all-MiniLM-L6-v2' }, { isEncoder: true });
    await downloadModel({ repository: 'openai/whisper-tiny' }, { isSpeechModel: true });
    user = await createUserWithPackage(
      home,
      { MURMUR_PRIVACY_LEDGER: join(home, 'privacy') },
      dirname(torchPython.path),
    );
  });

  after(() => {
    rmSync(home, { recursive: true, force: true });
    ip(`netns delete ${namespace}`);
  });

  for (const page of rowsOf(import.meta.url, rows))
    test(`${page} runs from top to bottom`, { timeout: 3_000_000 }, async ({ signal }) => {
      const cwd = join(home, page.replace('.md', ''));
      mkdirSync(cwd);
      const shell = ['ip', 'netns', 'exec', namespace, 'bash'];
      await followTutorial(`docs/tutorials/${page}`, { shell, cwd, env: user.env, signal });
      if (page === 'fine-tune-with-friends.md') await assertFriendsLearned(user, cwd);
    });
});
