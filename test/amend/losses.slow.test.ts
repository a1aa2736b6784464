import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { forkAt, signSuccession } from '@murmuration/peer';
import { successorOf } from '@murmuration/protocol';
import { acceptAmendment, currentLink, formatRunWord, settingsOf } from '@murmuration/run';
import { exitOf, startMurmur } from '../../packages/cli/test/murmur-process.ts';
import { newAmendment } from '../../packages/run/src/amend/draft-amendment.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun, confirm, inStore } from './amended-run.ts';

const timeout = 240_000;
const heightOf = ({ directory }) => inStore(directory, (store) => store.lastHeight());

/** Of the rounds that a peer had before it moved. */
const lastBeforeMove = ({ events }) =>
  events
    .slice(
      0,
      events.findIndex(({ kind }) => kind === 'amended'),
    )
    .findLast(({ kind }) => kind === 'certified').round;

/** As 0.7.0 signs. */
async function signUnconfirmed({ directory }, height, wish) {
  const run = await settingsOf(directory);
  await inStore(directory, async (store) => {
    const [named, amendment] = [{ run, runId: store.runId }, await newAmendment(store, run, wish)];
    signSuccession(store, amendment, successorOf(named, amendment, forkAt(store, named, height)));
  });
}

async function laptopAndServer(t) {
  const { start } = await amendableRun(t, { trusted: { earlyStopping: false, alwaysOn: true } });
  const laptop = await start(0);
  const server = await start(1, laptop.link, { alwaysOn: true });
  await until('the server votes alone', () => server.peer.status().votes && !laptop.peer.status().votes);
  return { start, laptop, server };
}

virtualTest(
  'R607: a founder that is behind cannot sign, and a peer asks before it discards a round',
  async (t) => {
    const { start, laptop, server } = await laptopAndServer(t);
    await laptop.peer.stop();
    const height = await heightOf(laptop);
    await server.reaches(height + 2);
    await server.peer.stop();
    const alone = await start(0);
    await assert.rejects(
      alone.amend({ learningRate: 0.001 }),
      new RegExp(`not confirmed .* ${server.peer.id}`),
    );
    await alone.peer.stop();
    let review: object;
    const decline = async (shown) => {
      review = shown;
      return false;
    };
    await assert.rejects(alone.amend({ fromRound: height - 1, confirm: decline }), { code: 'not-confirmed' });
    assert.deepEqual([review.lost, review.unconfirmed], [{ from: height, to: height }, [server.peer.id]]);

    await signUnconfirmed(alone, height, { steps: 3 });
    const ahead = await start(1, (await start(0)).link);
    await ahead.needs('consent');
    const to = await heightOf(ahead);
    assert.deepEqual((await acceptAmendment({ ...ahead, confirm })).lost, { from: height + 1, to });
    await ahead.follows({ round: height + 1 });
  },
);

virtualTest(
  'R607: a voter resumes after a refused review, and certifies nothing after the signature',
  async (t) => {
    const { laptop, server } = await laptopAndServer(t);
    await assert.rejects(laptop.amend({ fromRound: 1, confirm: async () => false }), {
      code: 'not-confirmed',
    });
    await server.reaches((await heightOf(server)) + 2);
    const signed = await laptop.amend({ learningRate: 0.001 });
    await Promise.all([laptop.follows(signed), server.follows(signed)]);
    assert.deepEqual(
      [signed.lost, signed.outdated, lastBeforeMove(server)],
      [undefined, undefined, signed.round - 1],
    );
  },
);

virtualTest("R607: the last founder signs only while the other signers' peers are online", async (t) => {
  const { start } = await amendableRun(t, { founders: 3, quorum: 'crash' });
  const first = await start(0);
  const second = await start(1, first.link);
  const third = await start(2, { peers: [...first.link.peers, ...second.link.peers] });
  await third.reaches(1);
  let approval = await first.amend({ steps: 3 });
  await Promise.all([second.reaches(approval.round), third.reaches(approval.round)]);
  await first.peer.stop();
  if (approval.needed === 3) approval = await third.amend({ statement: approval.statement });
  const { statement } = approval;
  await assert.rejects(second.amend({ statement }), new RegExp(`not confirmed .*${first.peer.id}`));
  await (await start(0, second.link)).reaches(await heightOf(second));
  const signed = await second.amend({ statement });
  await third.follows(signed);
  assert.equal(lastBeforeMove(third), signed.round - 1);
});

test('a public dashboard follows unasked, also where it loses rounds', { timeout }, async (t) => {
  const { start } = await amendableRun(t, { pools: { roundMs: 500 } });
  const host = await start(0, {}, { pool: 1 });
  const link = formatRunWord(await currentLink(host.directory));
  const page = startMurmur(['page', link, '--listen', '127.0.0.1:0', '--no-mdns']);
  const exit = exitOf(page);
  t.after(() => page.kill() && exit);
  const [address] = await once(page.stdout, 'data');
  async function shows(pattern: RegExp) {
    let text = '';
    for await (const chunk of (await fetch(new URL('updates', `${address}`.trim()))).body) {
      text += Buffer.from(chunk);
      if (pattern.test(text)) return;
    }
    assert.fail(text);
  }
  await shows(/"round":([4-9]|\d\d)/);
  await signUnconfirmed(host, 1, { anonymousShare: 0.5 });
  await host.needs('consent');
  await acceptAmendment({ ...host, confirm });
  await shows(/"amendments":/);
});

virtualTest('a sole voter amends its stopped run', async (t) => {
  const { start } = await amendableRun(t);
  const founder = await start(0);
  await founder.reaches(1);
  await founder.peer.stop();
  const signed = await founder.amend({ learningRate: 0.001 });
  await (await start(0)).follows(signed);
});
