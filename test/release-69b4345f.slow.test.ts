import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createPeer, type Peer } from '@murmuration/peer';
import { checkShareProof } from '@murmuration/protocol';
import { currentLink, evaluateAllSites, parseRunLink, verify } from '@murmuration/run';
import { hashBytes, verifySignature } from '@murmuration/store';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { loopback } from '../packages/peer/test/tiny-run.ts';
import { assertOpensAndExports, assertReplaysBeyond } from './releases/assertions.ts';
import { resume } from './releases/resume.ts';
import { unpack } from './releases/unpack.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

/** As the release reported them. */
const stores = [
  ['study', ['peer'], 12, '631dd06fc94e00948fcb633edce7ffa3e0318244f96b2e35800669cad86baa79'],
  ['table', ['peer'], 12, '83e986bf8d5f2404b5b25b953f7725ab529b9cbe825ef2d0a1da41d2a64cecd5'],
  ['survival', ['peer'], 12, 'cb186c006828cb8865207cdf6b290a11aa47bc70a9833f0e5bc64c54677d13dd'],
  ['amended', ['peer'], 21, 'e2ba571e82953df31b2d3ffc38bd2524b4303bb50a8c383f3c12ec4d5de07cce'],
  ['sites', ['a', 'c'], 12, '3d7c498d945a37f29f58aad56511aa17838c95638fec3ca2c834b888b2f3a647'],
  ['sites', ['b'], 11, 'cd910264b9d1322020158e5979f37975d3148e401363cec098c3fb381d6aad81'],
  ['pool', ['host', 'volunteer'], 7, '3dc286fe8190d897a69b1be67f6ad4463807ca5d683b8cc8f0ff950008b902b6'],
] as const;

for (const [archive, names, round, stateRoot] of stores) {
  virtualTest(`${archive} (${names}) opens at its round and state root, and exports it`, async (t) => {
    for (const directory of names.map(unpack(t, `69b4345f/${archive}`)))
      await assertOpensAndExports(directory, round, stateRoot);
  });

  if (names[0] === 'peer')
    virtualTest(`${archive} resumes training, and its rounds replay`, async (t) => {
      const at = unpack(t, `69b4345f/${archive}`);
      await resume(at);
      await assertReplaysBeyond(at('peer'), round);
    });
}

/** Runs the peers until a condition holds. The others connect to the first. */
async function resumeAll(at: (name: string) => string, names: string[], isDone: (peers: Peer[]) => boolean) {
  const peers: Peer[] = [];
  try {
    for (const name of names) {
      const bootstrap = peers[0]?.addresses() ?? [];
      const config = { directory: at(name), data: [at(`data-${name}`)], ...loopback, bootstrap };
      peers.push(await createPeer({ config }));
    }
    await Promise.race([
      until('the peers have trained', () => isDone(peers)),
      ...peers.map(({ finished }) => finished),
    ]);
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
}

virtualTest('the amended run has its amendments, its new secret and a valid share proof', async (t) => {
  const at = unpack(t, '69b4345f/amended');
  const { amendments } = await verify({ directory: at('peer') });
  assert.deepEqual(
    amendments.map(({ round, matchesLedger }) => `${round} ${matchesLedger}`),
    ['9 true', '16 true'],
  );
  const [old, link] = ['old-link.txt', 'link.txt'].map((name) =>
    parseRunLink(readFileSync(at(name), 'utf8').trim()),
  );
  assert.equal(old.runId, link.runId);
  assert.deepEqual([...(await currentLink(at('peer'))).secret], [...link.secret]);
  const proof = new Uint8Array(readFileSync(at('share.proof')));
  assert.equal(checkShareProof(proof, { hash: hashBytes, verify: verifySignature }).tokens, 7_296);
});

virtualTest('the sums of the sites verify, and give their cohort', async (t) => {
  const directory = unpack(t, '69b4345f/sites')('a');
  assert.deepEqual((await verify({ directory })).sums, { valid: 7, pending: ['metrics'] });
  const { cohort } = await evaluateAllSites({ directory });
  assert.deepEqual([cohort.rows, cohort.columns[0].categories[0]], [1_500, { name: 'sick', count: 545 }]);
});

virtualTest('the sites resume training together', async (t) => {
  const at = unpack(t, '69b4345f/sites');
  await resumeAll(at, ['a', 'b', 'c'], (peers) => peers.every((peer) => peer.status().round > 14));
  await assertReplaysBeyond(at('b'), 14);
});

virtualTest("the volunteer's receipts verify", async (t) => {
  const at = unpack(t, '69b4345f/pool');
  const link = readFileSync(at('link.txt'), 'utf8').trim();
  const { code, stdout, stderr } = await runMurmur('verify', '--proof', at('receipts.proof'), '--from', link);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /1920 tokens in 5 deltas/);
});

virtualTest('the volunteer resumes, and adds to its receipts', async (t) => {
  const at = unpack(t, '69b4345f/pool');
  const counts = new Set<number>();
  await resumeAll(at, ['host', 'volunteer'], ([, peer]) => {
    const { mergedDeltas, mergedTokens } = peer.status().volunteer ?? {};
    if (mergedDeltas) counts.add(mergedDeltas);
    return mergedTokens > 1_920;
  });
  assert.ok(Math.min(...counts) >= 5, `${[...counts]}`);
  await assertReplaysBeyond(at('host'), 7);
});
