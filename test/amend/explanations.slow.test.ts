import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { currentLink, invite, parseRunLink, stallIn, statusOf } from '@murmuration/run';
import { stallInWords } from '../../packages/cli/src/words/stall-in-words.ts';
import { murmur, runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun } from './amended-run.ts';

const pools = { roundMs: 500 };

virtualTest('a member that is missing since an amendment gets a remedy that works', async (t) => {
  const { start } = await amendableRun(t, { pools, quorum: 'byzantine' });
  const founder = await start(0);
  const { peer } = await start(1, founder.link);
  await peer.stop();
  const { link } = await invite({ directory: founder.directory, guest: peer.id, role: 'member' });
  const member = await start(1, parseRunLink(link));
  await member.contributes();
  await Promise.all([member.peer.stop(), founder.peer.stop()]);
  const { round } = await founder.amend({ fromRound: 1 });
  const again = await start(0);
  await until('it waits in the successor', async () => {
    const { status } = (await statusOf(again.directory)).status;
    return status.round === round && (await stallIn(again.directory))?.kind === 'members-missing';
  });
  const text = stallInWords(await stallIn(again.directory), 'mine').join('\n');
  assert.doesNotMatch(text, /never connected/);
  assert.ok(text.includes(`murmur amend --without ${peer.id} --store mine`), text);
  await again.follows(await again.amend({ without: [peer.id] }));
});

virtualTest('a peer does not pass its link off as current after a new secret', async (t) => {
  const { start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 2 });
  await host.follows(await host.amend({ newSecret: true }));
  const link = await currentLink(host.directory);
  const [awake, asleep] = [await start(1, link), await start(2, link)];
  const joined = host.peer.status().round + 1;
  await Promise.all([awake.reaches(joined), asleep.reaches(joined)]);
  await asleep.peer.stop();
  async function logUntil(...patterns) {
    const child = spawn(process.execPath, [murmur, 'start', '--store', asleep.directory]);
    const exited = once(child, 'close');
    let log = '';
    child.stdout.on('data', (text) => {
      log += text;
    });
    try {
      await until(`it logs ${patterns}`, () => patterns.every((pattern) => pattern.test(log)));
    } finally {
      child.kill();
      await exited;
    }
    return log;
  }
  assert.doesNotMatch(await logUntil(/to print the link for others: murmur link/), /murmur1/);
  await host.follows(await host.amend({ newSecret: true }));
  await awake.needs('link');
  await awake.peer.stop();
  const log = await logUntil(/handshake failed/, /to open the dashboard/);
  assert.doesNotMatch(log, /murmur1|link for others/);
  assert.match(log, /ask a founder for the current link/);
  const { stderr } = await runMurmur('link', '--store', awake.directory);
  assert.match(stderr, /This link is outdated/);
});
