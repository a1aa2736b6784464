/** One chain of amendments, read by every command: right after a move and later, by a mover and a newcomer. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCbor, nameVector, runIdOf } from '@murmuration/base';
import { openOffline, openStoredLedger, recordedRound } from '@murmuration/peer';
import { encodeState, genesisState, signedBy, successionTo } from '@murmuration/protocol';
import * as murmur from '@murmuration/run';
import { hashBytes } from '@murmuration/store';
import { hear, nothingHeard } from '../../packages/page/browser/connection.ts';
import { Updates } from '../../packages/page/src/updates.ts';
import { verifyAmendments } from '../../packages/run/src/audit/verify-amendments.ts';
import { readAlone } from '../../packages/run/src/personal/baseline/alone-file.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun, inStore } from './amended-run.ts';

const nameOf = ({ parameters }) => nameVector(parameters, hashBytes).cid;

async function nameAt(directory: string, choice: object) {
  const model = await murmur.openCommonModel(directory, choice);
  try {
    return nameOf(model.newest());
  } finally {
    model.close();
  }
}

async function offlineRound(directory: string, choice = {}) {
  const { round, close } = await openOffline({ directory, ...choice });
  await close();
  return round;
}

virtualTest('readers follow a chain of amendments', async (t) => {
  const { run, start } = await amendableRun(t, { trusted: { earlyStopping: false }, snapshotEvery: 4 });
  let founder = await start(0);
  const { directory } = founder;
  const self = founder.peer.id;
  const tensorsAt = (round: number) => inStore(directory, (store) => recordedRound(store, round).tensors);
  await founder.reaches(8);
  founder.peer.pause();
  await founder.peer.stop();
  await murmur.trainAlone({ directory });
  const backup = { directory, file: `${directory}.backup`, replaces: true };
  await murmur.backUp(backup);
  const served = await murmur.openCommonModel(directory);
  const pinned = await murmur.openCommonModel(directory, { round: 7 });
  served.newest();
  const updates = new Updates(await murmur.watchRun(directory), {
    own: { does: [], store: directory },
    onFault: assert.ifError,
  });
  let heard = nothingHeard;
  const watching = new AbortController();
  updates.add(
    {
      send(update) {
        heard = hear(heard, update);
      },
    },
    watching.signal,
  );

  const first = await founder.amend({ fromRound: 5, learningRate: 0.000_5 });
  founder = await start(0);
  await until('the move', () => founder.sinceMove(first.round).length > 0);
  await founder.peer.stop();

  await t.test('open models and dashboards drop what was rolled back', async () => {
    updates.tellAll();
    assert.equal(heard.picture.run.amendments[0].back, 5);
    assert.equal(heard.curves.rounds.at(-1).round, 5);
    assert.ok(
      heard.sets.every(({ common, alone }) => [...common, ...alone].every(({ round }) => round <= 5)),
    );
    assert.deepEqual([served.newest().height, nameOf(served.newest())], [first.round, await tensorsAt(5)]);
    assert.throws(() => pinned.newest(), /rolled it back/);
  });
  watching.abort();
  for (const open of [updates, served, pinned]) open.close();

  await t.test('a run without entries has its model, log and audit', async () => {
    assert.equal(await nameAt(directory, {}), await tensorsAt(5));
    assert.equal(await offlineRound(directory), first.round);
    assert.equal(await offlineRound(directory, { round: 3 }), 3);
    const { fault, amendments } = await murmur.verify({ directory });
    assert.deepEqual([fault, amendments[0].matchesLedger, amendments[0].signers], [undefined, true, [self]]);
    const lines = [];
    await murmur.readLog({
      directory,
      from: 5,
      onRound: ({ rolledBack }) => lines.push(rolledBack ? 'undone' : 'kept'),
      onAmendment: () => lines.push('amended'),
    });
    assert.match(lines.join(), /^kept(,undone)+,amended$/);
    await assert.rejects(murmur.proveShare({ directory, peer: self }), /since the amendment/);
    await murmur.backUp(backup);
  });

  await t.test('an audit refuses an amendment that is unsigned or differs from the ledger', async () => {
    const source = await openStoredLedger(directory);
    const identity = await inStore(directory, (store) => store.identity);
    const state = Buffer.from(encodeState({ ...genesisState(source.run), tokens: 1 })).toString('base64url');
    for (const [change, keys, reason] of [
      [{}, [], /signatures/],
      [{ back: 4 }, [identity], /has the parameters/],
      [
        { block: await inStore(directory, (store) => recordedRound(store, 2).block) },
        [identity],
        /follows block/,
      ],
      [{ state }, [identity], /token counts/],
    ]) {
      const other = { ...source.run, follows: { ...source.run.follows, ...change } };
      const successions = [encodeCbor(signedBy('succession', successionTo(run.runId, other), keys))];
      const forged = {
        ...source,
        run: other,
        runId: runIdOf(other),
        chain: { ...source.chain, successions },
      };
      assert.match((await verifyAmendments(forged, { replay: false })).fault.reason, reason);
    }
    await source.close();
  });

  founder = await start(0);
  founder.peer.resume();
  await founder.reaches(first.round + 2);
  const second = await founder.amend({ k: 16, accumulate: 2 });
  await founder.follows(second);
  founder.peer.pause();
  const newcomer = await start(1, founder.link);
  await newcomer.follows(second);
  newcomer.peer.pause();

  await t.test('either link is audited up to the newest run, and invites', async () => {
    for (const link of [{ runId: run.runId, ...founder.link }, await murmur.currentLink(directory)]) {
      const { fault, runId, amendments, replayed } = await murmur.verify({ link, mdns: false });
      assert.deepEqual([fault, runId], [undefined, second.successor.runId]);
      assert.deepEqual(
        amendments.map(({ matchesLedger }) => matchesLedger),
        [true, true],
      );
      assert.equal(replayed[0].base, second.round);
    }
    assert.equal((await murmur.invite({ directory, guest: newcomer.peer.id })).signatures, 1);
  });

  await t.test('a newcomer verifies the signatures, and proves earlier credit', async () => {
    const { fault, amendments } = await murmur.verify(newcomer);
    assert.deepEqual([fault, amendments.length, amendments[1].matchesLedger], [undefined, 2, false]);
    assert.equal((await murmur.readLog({ directory: newcomer.directory })).missingUpTo, second.round - 1);
    writeFileSync(
      `${directory}.proof`,
      await murmur.proveShare({ directory: newcomer.directory, peer: self }),
    );
    const { tokens, height } = await murmur.checkProofFile(`${directory}.proof`);
    assert.equal(tokens, (await murmur.readLog({ directory, to: height, peer: self })).peers[0].tokens);
  });

  await t.test('earlier rounds are replayed, unless they were rolled back', async () => {
    rmSync(await inStore(directory, (store) => store.blobPath(recordedRound(store, 5).tensors) ?? ''), {
      force: true,
    });
    for (const round of [3, first.round, first.round + 1])
      assert.equal(await nameAt(directory, { round }), await tensorsAt(round));
    await assert.rejects(founder.amend({ fromRound: 6 }), /rolled it back/);
  });

  const third = await founder.amend({ fromRound: first.round + 1, newSecret: true });
  await t.test('a peer that waits for a link reports that, and no other stall', async () => {
    await newcomer.needs('link');
    await until(
      'the status is saved',
      async () => (await murmur.stallIn(newcomer.directory))?.pending?.needs === 'link',
    );
    assert.deepEqual(
      (await murmur.pictureOf(newcomer.directory)).findings.map(({ kind }) => kind),
      ['amendment'],
    );
  });
  await newcomer.peer.stop();
  founder.peer.resume();
  await founder.follows(third);
  await founder.peer.stop();

  await t.test("the egress log has the amended weights, and opens an earlier run's delta", async () => {
    const { lines } = murmur.readSent({ directory });
    const { follows } = await murmur.settingsOf(newcomer.directory);
    assert.ok(lines.some(({ kind, name }) => kind === 'state' && name === follows.tensors));
    const blobs = [];
    await murmur.readLog({
      directory,
      to: 1,
      onRound: ({ contributions }) => blobs.push(contributions[0].blob),
    });
    assert.equal((await murmur.openSent(directory, blobs[0])).delta.round, 1);
  });

  await t.test('the baseline repeats the kept rounds from the first', async () => {
    await murmur.trainAlone({ directory });
    const rounds = readAlone(directory).flatMap((line) => ('steps' in line ? line.round : []));
    assert.deepEqual(rounds.slice(0, 7), [1, 2, 3, 4, 5, first.round + 1, third.round + 1]);
  });

  await t.test('the model card lists the amendments', async () => {
    const path = `${directory}.model`;
    await murmur.saveModel({ directory, path, kind: 'transformers' });
    assert.match(
      readFileSync(join(path, 'README.md'), 'utf8'),
      /amendment, round \d+ \| rolled back to round 5/,
    );
  });
});
