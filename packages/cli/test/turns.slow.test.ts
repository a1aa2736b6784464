import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { statusOf } from '@murmuration/run';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { until } from '../../../test/until.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const tinyRun = '--rounds 100000 --steps 2 --batch 2 --context 32 --width 32 --layers 1 --heads 2'.split(' ');
const local = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--no-page', '--threads', '1'];

test('friends take turns: a signal hands the vote over, and the last peer keeps it', {
  timeout: 300_000,
}, async (t) => {
  const children: ReturnType<typeof startMurmur>[] = [];
  t.after(() => {
    for (const child of children) child.kill('SIGKILL');
  });
  const folder = temporaryFolder(t);
  const [ada, bob, text] = ['ada', 'bob', 'text.txt'].map((name) => join(folder, name));
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  function start(store: string, ...words: string[]) {
    const child = startMurmur([...words, '--store', store, '--data', text, ...local]);
    children.push(child);
    const exit = exitOf(child);
    async function stop(signal: NodeJS.Signals): Promise<string> {
      child.kill(signal);
      const { code, stdout, stderr } = await exit;
      assert.equal(code, 0, stderr);
      return stdout;
    }
    return { child, stop };
  }
  function certifies({ child }: ReturnType<typeof start>, authors: number) {
    let rounds = 0;
    return lineOf(
      child,
      (line) => line.kind === 'certified' && (line.authors as string[]).length === authors && ++rounds === 5,
    );
  }

  const founder = start(ada, 'train', ...tinyRun, '--on-battery', '--json');
  const { link } = await lineOf(founder.child, isKind('link'));
  const friend = start(bob, 'join', link as string, '--nickname', 'Bob', '--json');
  await certifies(friend, 2);
  assert.match(await founder.stop('SIGINT'), /"kind":"stopping","vote":"handed-over"/);
  await certifies(friend, 1);

  const { stdout: friendsLink } = await runMurmur('link', '--store', bob);
  const returned = start(ada, 'join', friendsLink.trim());
  await certifies(friend, 2);
  assert.match(
    await returned.stop('SIGTERM'),
    /handed the vote over: \w+ "Bob" continues the run while you are away/,
  );
  await certifies(friend, 1);
  assert.match(await friend.stop('SIGTERM'), /"kind":"stopping","vote":"kept"/);

  const { round } = await statusOf(bob);
  const alone = start(bob, 'start');
  await until('the friend resumes alone', async () => (await statusOf(bob)).round > round + 2);
  assert.match(await alone.stop('SIGINT'), /this peer keeps the vote/);
  const verified = await runMurmur('verify', '--store', bob);
  assert.equal(verified.code, 0, verified.stderr);
});
