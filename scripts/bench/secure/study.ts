/** A founder without data and three sites run until they exit. `study.json` and each site's predictions are left for pooled.py. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runDigest, type SettingsOf } from '@murmuration/base';
import { encodeTable, splitByLabels } from '@murmuration/datasets';
import { openStoredLedger, storedTranscripts } from '@murmuration/peer';
import { peerOf } from '@murmuration/run';
import { openTranscript, summedDataOf, sumOver } from '@murmuration/secure';
import { readStore, verifySignature } from '@murmuration/store';
import { runOf } from '../../../packages/run/src/run-of.ts';
import { isolatedRows } from '../../../packages/secure/test/study/isolated-rows.ts';
import { Friend, onLoopback, until } from '../friend.ts';
import type { Study } from '../tables/study.ts';

export const names = ['large', 'medium', 'small'] as const;

async function validationRows(
  path: string,
  schema: SettingsOf<'table'>,
  runId: string,
): Promise<readonly number[]> {
  const { rows, labels } = await encodeTable([path], schema);
  const { heldOut, rowOf } = splitByLabels(rows, (row) => labels?.get(row) as number, runId);
  return Array.from({ length: heldOut }, (_, index) => rowOf(index));
}

/** The user's own privacy ledger would refuse a second study of the same rows. */
export function friendIn(folder: string, name: string, murmur: readonly string[]): Friend {
  const own = join(folder, name);
  return new Friend(['env', `MURMUR_PRIVACY_LEDGER=${own}.ledger`, ...murmur], own, `${own}.log`);
}

/** Searches the sums that the founder has stored. */
export async function countIsolated(folder: string): Promise<number> {
  return readStore(join(folder, 'founder', 'murmuration-peer'), async (store) => {
    const { run, runId } = await runOf(store);
    const data = summedDataOf(run);
    assert(data?.kind === 'table' && run.sites);
    const consortium = { run: runDigest(runId), sites: run.sites, verify: verifySignature };
    const sums = storedTranscripts(store).map((transcript) => openTranscript(consortium, transcript));
    const tables = await Promise.all(
      names.map((name) => encodeTable([join(folder, `${name}.csv`)], data, { withExactRows: true })),
    );
    const { combinations, weights, bins } = isolatedRows(
      data,
      tables.flatMap(({ exactRows }) => exactRows ?? []),
      sums,
    );
    return new Set([...combinations, ...weights]).size + sumOver(bins);
  });
}

export async function runStudy({
  murmur,
  folder,
  task,
}: Study): Promise<{ readonly equalRoots: boolean; readonly sums: number }> {
  const at = (name: string): string => join(folder, name);
  const storeOf = (name: string): string => join(folder, name, 'murmuration-peer');
  const friendOf = (name: string): Friend => friendIn(folder, name, murmur);
  const founder = friendOf('founder');
  const sites = new Map(names.map((name) => [name, friendOf(name)]));
  const peers = [founder, ...sites.values()];
  writeFileSync(at('sites.txt'), names.map((name) => peerOf(storeOf(name))).join('\n'));
  const common = ['--sites', at('sites.txt'), '--threads', '1', ...onLoopback];
  try {
    founder.start(['train', '--observer', '--schema', at('test.csv'), ...task, ...common]);
    const link = await until(() => founder.link);
    for (const [name, site] of sites) site.start(['join', link, '--data', at(`${name}.csv`), ...common]);
    await Promise.all(peers.map((peer) => peer.ended()));
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
  const results = await founder.run(['eval', '--all-sites', '--json', '--report', at('study.html')]);
  const { stateRoot, sums } = JSON.parse(await founder.run(['verify', '--json']));
  const { run, runId, close } = await openStoredLedger(storeOf('founder'));
  await close();
  assert(run.data.kind === 'table');
  const validation: Record<string, readonly number[]> = {};
  let equalRoots = true;
  for (const [name, site] of sites) {
    assert.equal(await site.run(['eval', '--all-sites', '--json']), results);
    equalRoots &&= JSON.parse(await site.run(['verify', '--json'])).stateRoot === stateRoot;
    await site.run(['predict', '--data', at(`${name}.csv`), '--out', at(`${name}-predicted.csv`)]);
    validation[name] = await validationRows(at(`${name}.csv`), run.data, runId);
  }
  writeFileSync(at('study.json'), JSON.stringify({ ...JSON.parse(results), schema: run.data, validation }));
  return { equalRoots, sums: sums.valid };
}
