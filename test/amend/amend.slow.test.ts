import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownAmendment } from '@murmuration/peer';
import { genesisState, readLedgerEntry } from '@murmuration/protocol';
import { acceptAmendment, currentLink, parseRunLink, settingsOf, spareIn } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { moveStore } from '../../packages/peer/src/amendment/move.ts';
import { pruneEarlierRuns } from '../../packages/peer/src/pruning/prune-ledger.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun, confirm, inStore } from './amended-run.ts';

const timeout = 240_000;
const trusted = { earlyStopping: false };

test('R606: peers follow a new learning rate with their credit, and download no weights', {
  timeout,
}, async (t) => {
  const { start } = await amendableRun(t, { trusted });
  const founder = await start(0);
  const friend = await start(1, founder.link);
  await friend.contributes();
  await assert.rejects(friend.amend({}), /Only a founder/);
  await assert.rejects(founder.amend({ without: ['0000'] }), /matches no peer/);
  await assert.rejects(founder.amend({ rounds: 1 }), /No round would be left/);
  await assert.rejects(founder.amend({ fromRound: 9_999 }), { code: 'no-round' });
  await assert.rejects(founder.amend({ statement: 'AbC' }), /Cannot read the amendment/);
  await assert.rejects(founder.amend({ confirm: async () => false }), { code: 'not-confirmed' });

  const signed = await founder.amend({ learningRate: 0.000_5 });
  assert.equal(signed.changes.find(({ setting }) => setting === 'inner.learningRate')?.after, 0.000_5);
  await Promise.all([founder.follows(signed), friend.follows(signed)]);
  const successor = await settingsOf(friend.directory);
  assert.equal(successor.inner.learningRate, 0.000_5);
  assert.ok(genesisState(successor).guests.some(({ peer, tokens }) => peer === friend.peer.id && tokens > 0));
  assert.deepEqual(
    friend.sinceMove(signed.round).filter(({ kind }) => kind === 'waiting' || kind === 'installed'),
    [],
  );
});

virtualTest('a roll-back has the exact parameters, and a new secret ends the old link', async (t) => {
  const { run, start } = await amendableRun(t, { trusted });
  const secret = new Uint8Array(32).fill(7);
  const founder = await start(0, { secret });
  const oldLink = { ...founder.link, secret };
  const friend = await start(1, oldLink);
  await friend.contributes();
  await friend.reaches(5);
  const third = await inStore(founder.directory, (store) =>
    readLedgerEntry(store.entries(3, 1)[0].bytes, run.runId),
  );

  const signed = await founder.amend({ fromRound: 3, newSecret: true });
  await Promise.all([founder.follows(signed), friend.needs('link')]);
  assert.equal((await settingsOf(founder.directory)).follows.tensors, third.tensors);
  assert.equal(friend.peer.status().connected, 0);

  await friend.peer.stop();
  const invited = await start(1, parseRunLink(signed.successor.link));
  await invited.follows(signed);
  await invited.peer.stop();
  // As a service does, whose command has the first link.
  await (await start(1, oldLink)).contributes();
});

virtualTest(
  'a peer that missed three amendments, and a newcomer with either link, reach the newest run',
  async (t) => {
    const { start } = await amendableRun(t, { trusted });
    const founder = await start(0);
    const sleeper = await start(1, founder.link);
    await sleeper.contributes();
    await sleeper.peer.stop();
    await founder.follows(await founder.amend({ fromRound: 1 }));
    await founder.follows(await founder.amend({ k: 128, bits: 4 }));
    const last = await founder.amend({ steps: 3, schedule: 'constant' });
    await founder.follows(last);
    for (const [index, link] of [{}, founder.link, await currentLink(founder.directory)].entries()) {
      const late = await start(1 + index, link);
      await late.follows(last);
      await late.peer.stop();
    }

    await founder.peer.stop();
    const [settings, store] = [
      await settingsOf(founder.directory),
      openStore({ directory: founder.directory }),
    ];
    const kept = () => [1, last.round + 1].map((round) => store.chainEntries(round, 1).length);
    pruneEarlierRuns(store, settings);
    assert.deepEqual(kept(), [1, 1]);
    pruneEarlierRuns(store, settings, { rounds: 1, bytes: 1 });
    assert.deepEqual(kept(), [0, 1]);
    store.close();
  },
);

virtualTest('R603: two founders train on while they sign, and lose none of those rounds', async (t) => {
  const { start } = await amendableRun(t, { founders: 2 });
  const first = await start(0);
  const second = await start(1, first.link);
  await first.reaches(1);
  const proposed = await first.amend({ weightDecay: 0, newSecret: true });
  assert.equal(proposed.successor, undefined);
  await second.reaches(proposed.round + 3);
  const signed = await second.amend({ statement: proposed.statement });
  assert.ok(signed.round > proposed.round + 3);
  await assert.rejects(second.amend({ steps: 5 }), /already signed/);
  assert.equal(signed.successor.link, undefined);
  await Promise.all([first.follows(signed), second.follows(signed)]);
  await assert.rejects(
    first.amend({ without: [first.peer.id], newSecret: true }),
    /would know the new secret/,
  );
  await first.peer.stop();
  await assert.rejects(first.amend({ steps: 3 }), /later rounds would be lost/);
});

virtualTest("R605: a peer waits for its policy and its owner's consent", async (t) => {
  const { run, start } = await amendableRun(t, { trusted });
  const founder = await start(0);
  const site = await start(1, founder.link);
  const allow = (...runs) =>
    writeFileSync(join(site.directory, 'policy.toml'), `runs = ${JSON.stringify(runs)}\n`);
  allow(run.runId);
  await site.contributes();
  const signed = await founder.amend({ founder: [site.peer.id] });
  await site.needs('policy');
  allow(run.runId, signed.successor.runId);
  await site.needs('consent');
  assert.equal((await settingsOf(site.directory)).follows, undefined);
  await acceptAmendment({ directory: site.directory, confirm });
  await site.follows(signed);
});

virtualTest('R606: a move that is interrupted at any write ends in the same successor', async (t) => {
  const { run, start } = await amendableRun(t, { trusted, snapshotEvery: 2 });
  const founder = await start(0);
  await founder.reaches(5);
  await founder.peer.stop();
  const signed = await founder.amend({ fromRound: 3 });
  const [before, { successor }] = [
    await settingsOf(founder.directory),
    ownAmendment(founder.directory, run.runId),
  ];
  for (const [index, write] of ['putBlob', 'adoptSnapshot', 'forgetRounds', 'moveTo', 'putState'].entries()) {
    cpSync(founder.directory, run.store(1 + index), { recursive: true });
    const store = openStore({ directory: run.store(1 + index) });
    await assert.rejects(
      moveStore({ ...store, [write]: () => assert.fail('crash') }, before, successor, false),
      /crash/,
    );
    assert.equal(store.runId, run.runId);
    store.close();
    const restarted = await start(1 + index);
    await restarted.follows(signed);
    await restarted.peer.stop();
    assert.deepEqual(await settingsOf(restarted.directory), successor);
  }
});

virtualTest(
  'a founder and a spare key replace a lost founder, and the spare signs with nobody else',
  async (t) => {
    const file = join(temporaryFolder(t), 'spare.key');
    const { start } = await amendableRun(t, { founders: 2, spares: [spareIn(file).peer] });
    const first = await start(0);
    const lost = await start(1, first.link);
    await lost.reaches(2);
    await lost.peer.stop();
    const signed = await first.amend({ without: [`…${lost.peer.id.slice(-8)}`], spares: [file] });
    await first.follows(signed);
    await assert.rejects(lost.amend({ fromRound: 1, spares: [file] }), /spare key has already signed/);
  },
);
