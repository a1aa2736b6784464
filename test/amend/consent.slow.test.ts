import assert from 'node:assert/strict';
import { acceptAmendment, invite, parseRunLink, stallIn } from '@murmuration/run';
import { stallInWords } from '../../packages/cli/src/words/stall-in-words.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun, confirm } from './amended-run.ts';

const moves = (peer, { round }) =>
  until('it moves', () => {
    assert.notEqual(peer.peer.status().amendment?.needs, 'consent');
    return peer.sinceMove(round).length > 0;
  });

virtualTest('R605: a public run follows another share, weights and founder unattended', async (t) => {
  const { start } = await amendableRun(t, { pools: { roundMs: 500 } });
  const founder = await start(0, {}, { pool: 2 });
  const invited = await start(1, founder.link);
  await invited.peer.stop();
  const { link } = await invite({ directory: founder.directory, guest: invited.peer.id });
  const host = await start(1, parseRunLink(link), { pool: 2 });
  const volunteer = await start(2, founder.link);
  await Promise.all([host.contributes(), volunteer.reaches(1)]);
  const signed = await founder.amend({ anonymousShare: 0.5, weights: 'text', founder: [host.peer.id] });
  await Promise.all([moves(host, signed), moves(volunteer, signed)]);
  await volunteer.reaches(signed.round + 1);
});

virtualTest(
  'R605: observers and newcomers are not asked, and the founder sees whom the run waits for',
  async (t) => {
    const { start } = await amendableRun(t, { trusted: { earlyStopping: false } });
    const founder = await start(0);
    const site = await start(1, founder.link);
    const observer = await start(2, founder.link, { role: 'observer', data: [] });
    await Promise.all([site.contributes(), observer.reaches(1)]);
    const signed = await founder.amend({ founder: [site.peer.id] });
    await Promise.all([site.needs('consent'), moves(observer, signed)]);
    const newcomer = await start(3, founder.link);
    await moves(newcomer, signed);
    await Promise.all([observer.peer.stop(), newcomer.peer.stop()]);
    await until('the founder names the site', async () => (await stallIn(founder.directory))?.unfollowed);
    assert.match(
      stallInWords(await stallIn(founder.directory), 'x').join('\n'),
      new RegExp(`not in the amended run: ${site.peer.id}\n`),
    );
    await acceptAmendment({ ...site, confirm });
    await site.follows(signed);
  },
);
