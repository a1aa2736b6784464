import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { encodeCbor, encodeRunConfig } from '@murmuration/base';
import { putJson, savedConfig } from '@murmuration/peer';
import { parseInvitation, signReceipt } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { amendedSettings } from '../../src/amend/amended-settings.ts';
import { initRun } from '../../src/create/init-run.ts';
import {
  backUp,
  checkReceiptFile,
  invite,
  parseRunLink,
  planTraining,
  proveReceipts,
  restore,
  train,
  writeProofFile,
} from '../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-public-'));
after(() => rmSync(folder, { recursive: true }));
const text = join(folder, 'text.txt');
writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
const tiny = { width: 16, layers: 1, heads: 2, context: 16 };
const request = { ...tiny, directory: join(folder, 'none'), data: [text], pool: 8 };
const directory = join(folder, 'founder');
const founded = await initRun({ ...tiny, directory, pool: 8, minRound: 300 });

test('pool alone plans a defended run without early stopping', async () => {
  const { run } = await planTraining(request);
  assert.deepEqual(
    [run.pools, run.quorum, run.scores, run.trusted],
    [{ roundMs: 5_000, anonymousShare: 0.2 }, 'byzantine', { weigh: true }, undefined],
  );
  assert.partialDeepStrictEqual(run, { inner: { optimizer: { beta1: 0.5 } }, delta: { ahead: 0.4, k: 256 } });
});

test('train refuses what a public run cannot have, and creates nothing', async () => {
  for (const [change, message] of [
    [{ askPrivacy: { asked: null } }, /--pool with --ask-privacy/],
    [{ sites: ['a', 'b', 'c'] as string[] }, /--pool with --sites/],
    [{ patience: 3 }, /--pool with --patience/],
    [{ role: 'observer' }, /a host must train/],
    [{ pool: 0, minRound: 9 }, /--min-round requires --pool/],
  ] as const)
    await assert.rejects(train({ ...request, ...change }), message);
  assert.ok(!existsSync(request.directory));
});

test("init saves the pool, and a round's deadline moves with an amended shortest round", () => {
  const store = openStore({ directory, readOnly: true });
  assert.equal(savedConfig(store).pool, 8);
  store.close();
  const amended = amendedSettings(founded.run, { minRound: 600, anonymousShare: 0.5 }, []);
  assert.deepEqual(amended.pools, { roundMs: 600_000, anonymousShare: 0.5 });
  assert.deepEqual([founded.run.round.durationMaxMs, amended.round.durationMaxMs], [360_000, 660_000]);
  const { pools: _, ...plain } = founded.run;
  assert.throws(() => amendedSettings(plain, { minRound: 1 }, []), /has no pools/);
});

test('a member invites volunteers for good, but no members', async (t) => {
  const { run, runId, link, peer: guest } = founded;
  const store = openStore({ directory: join(folder, 'member') });
  t.after(() => store.close());
  store.bindRun(runId);
  await store.putBlob(runId, encodeRunConfig(run));
  const options = { directory: store.directory, link, guest };
  await assert.rejects(invite(options), /Only a member/);
  putJson(store, 'status', { roster: [store.identity.peer] });
  await assert.rejects(invite({ ...options, role: 'member' }), /Only a founder/);
  const invited = await invite(options);
  const { role, expires } = parseInvitation(parseRunLink(invited.link).invitation as Uint8Array);
  assert.deepEqual([role, expires > run.rounds, invited.invitedAs], ['guest', true, 'own-volunteer']);
});

test("a restored volunteer proves members' receipts, and leaves out others", async () => {
  const { run, runId } = founded;
  const store = openStore({ directory: join(folder, 'volunteer') });
  store.bindRun(runId);
  store.pinBlob(runId);
  await store.putBlob(runId, encodeRunConfig(run));
  await assert.rejects(proveReceipts(store.directory), /Nothing to prove yet/);
  const receipts = [directory, join(folder, 'outsider')].map((directory) => {
    const host = openStore({ directory });
    const terms = { run: runId, host: host.identity.peer, volunteer: store.identity.peer };
    host.close();
    return signReceipt({ ...terms, round: 1, deltas: 1, tokens: 7 }, (bytes) => host.identity.sign(bytes));
  });
  store.putSetting('receipts', encodeCbor(receipts));
  store.close();
  const [file, restored] = [join(folder, 'file'), join(folder, 'restored')];
  await backUp({ directory: store.directory, file });
  await restore({ directory: restored, file });
  const { proof, unproven } = (await proveReceipts(restored)) ?? assert.fail();
  writeProofFile(file, proof);
  assert.deepEqual([checkReceiptFile(file)?.tokens, unproven.length], [7, 1]);
  assert.equal(await proveReceipts(directory), undefined);
});
