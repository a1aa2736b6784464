/**
 * Real volunteers on loopback: complete peers, several to a process, each with its own node, store, engine and text. They
 * know only the first of three hosts, which is killed. All pause until every volunteer has started.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cid, decodeCbor, minute, type PeerId } from '@murmuration/base';
import { createRun, freshNonce, type PeerInit, storeRun, textModel } from '@murmuration/peer';
import { parseReceipt } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import type { Order, PeerReport } from './real-peers.ts';

export interface RealCrowdOptions {
  readonly volunteers?: number;
  /** The host is killed after a third of them. */
  readonly rounds?: number;
  readonly roundMs?: number;
}

export interface RealCrowd {
  readonly realVolunteers: number;
  /** Every survivor has computed the last round itself, with the same result, and none has ever diverged. */
  readonly equalRoots: boolean;
  /** Volunteers with a surviving host's receipt for a round that began after the kill. */
  readonly mergedAfterKill: number;
  /** The killed host's volunteers, and the rounds that had begun until the last of them had a new place. */
  readonly orphans: number;
  readonly roundsToNewHost: number | null;
  /** Of the blob bytes that volunteers received during training. */
  readonly neighborPercent: number;
  /** Volunteers that anybody has counted as a peer of the run. */
  readonly countedAsPeers: number;
}

const hostCount = 3;
const volunteersPerProcess = 25;
const hangMs = 30 * minute;

class PeerProcess {
  readonly child: ChildProcess = fork(new URL('./real-peers.ts', import.meta.url), {
    env: { ...process.env, MURMUR_RENDEZVOUS: 'off' },
    execArgv: process.execArgv.filter((flag) => /^--(conditions|import)=/.test(flag)),
  });
  readonly exited: Promise<unknown> = once(this.child, 'exit');
  reports: readonly PeerReport[] = [];

  constructor() {
    this.child.on('message', (reports: PeerReport[]) => {
      this.reports = reports;
    });
  }

  send(order: Order): void {
    if (this.child.connected) this.child.send(order);
  }
}

async function foundRun(
  folder: string,
  rounds: number,
  roundMs: number,
): Promise<{ runId: Cid; founders: PeerId[] }> {
  const stores = Array.from({ length: hostCount }, (_, index) =>
    openStore({ directory: join(folder, `${index}`) }),
  );
  const founders = stores.map(({ identity }) => identity.peer);
  const created = createRun({
    name: 'crowd',
    nonce: freshNonce(),
    founders,
    quorum: 'crash',
    pools: { roundMs },
    model: textModel({ context: 16, width: 16, layers: 1, heads: 1 }),
    rounds,
    snapshotEvery: rounds,
    steps: 2,
    overlapSteps: 2,
    batch: 2,
    graceMs: roundMs / 2,
    viewTimeoutMs: roundMs,
  });
  for (const store of stores) {
    store.bindRun(created.runId);
    await storeRun(store, created);
    store.close();
  }
  return { runId: created.runId, founders };
}

function initOf(folder: string, runId: Cid, index: number, config: Partial<PeerInit['config']>): PeerInit {
  const directory = join(folder, `${index}`);
  const lines = Array.from({ length: 400 }, (_, line) => `${index} times ${line} is ${index * line}`);
  writeFileSync(`${directory}.txt`, lines.join('\n'));
  const local = {
    listen: ['/ip4/127.0.0.1/tcp/0'],
    mdns: false,
    threads: 1,
    niceness: 0,
    device: 'cpu' as const,
  };
  return {
    runId,
    serves: index < hostCount,
    config: { directory, data: [`${directory}.txt`], ...local, ...config },
  };
}

/** A snapshot is named by the hash of what the peer's own engine wrote. */
function resultOf(
  { directory, facts }: PeerReport,
  rounds: number,
): { state: Cid | undefined; mergedRound: number } {
  const store = openStore({ directory, readOnly: true });
  const snapshot = store.newestSnapshot();
  const stored = store.getSetting('receipts');
  const receipts = stored ? (decodeCbor(stored) as Uint8Array[]) : [];
  const mergedRound = Math.max(0, ...receipts.map((bytes) => parseReceipt(bytes).round));
  store.close();
  const isOwn = snapshot?.height === rounds && facts.installed !== rounds && !facts.hasDiverged;
  return { state: isOwn ? snapshot.tensors : undefined, mergedRound };
}

const servedBy = (reports: readonly PeerReport[]): number =>
  reports.reduce((sum, { facts }) => sum + facts.servedBytes, 0);

export async function measureRealCrowd(options: RealCrowdOptions = {}): Promise<RealCrowd> {
  const { volunteers: count = 100, rounds = 9, roundMs = 30_000 } = options;
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-crowd-'));
  const victim = new PeerProcess();
  const processes = [victim];
  const all = (): PeerReport[] => processes.flatMap(({ reports }) => reports);
  const volunteers = (): PeerReport[] => all().slice(hostCount);
  const round = (): number => Math.max(...all().map(({ facts }) => facts.round));
  const until = async (what: string, holds: () => boolean): Promise<void> => {
    for (const hang = AbortSignal.timeout(hangMs); !holds(); await sleep(100)) {
      const hasCrashed = processes.some(({ child }) => !child.connected && !child.killed);
      if (hang.aborted || hasCrashed)
        throw new Error(`${hasCrashed ? 'A process crashed' : 'Timed out'} before ${what}.`);
    }
  };
  try {
    const { runId, founders } = await foundRun(folder, rounds, roundMs);
    const start = (from: number, length: number, target = new PeerProcess()): PeerProcess => {
      const config = {
        bootstrap: [...(victim.reports[0]?.addresses ?? [])],
        ...(from < hostCount && { pool: count }),
      };
      const inits = Array.from({ length }, (_, index) => initOf(folder, runId, from + index, config));
      target.send({ kind: 'start', inits, hosts: founders });
      return target;
    };
    start(0, 1, victim);
    await until('the first host listened', () => all().length === 1);
    for (let index = 1; index < hostCount; index++) processes.push(start(index, 1));
    await until(
      'the hosts met',
      () => all().filter(({ facts }) => facts.met.length > 1).length === hostCount,
    );
    for (let index = 0; index < count; index += volunteersPerProcess)
      processes.push(start(hostCount + index, Math.min(volunteersPerProcess, count - index)));
    await until(
      'all volunteers started',
      () => volunteers().filter(({ facts }) => facts.isOpen).length === count,
    );
    const joiningBytes = servedBy(all());
    for (const each of processes) each.send({ kind: 'resume' });

    await until('the kill', () => round() >= rounds / 3);
    const killedRound = round();
    const orphans = volunteers().flatMap(({ peer, facts }) => (facts.host === founders[0] ? peer : []));
    const homeless = new Set(orphans);
    victim.child.kill('SIGKILL');
    await until('the orphans had a new host', () => {
      for (const { peer, facts } of volunteers())
        if (facts.host && facts.host !== founders[0]) homeless.delete(peer);
      return homeless.size === 0 || round() === rounds;
    });
    const roundsToNewHost = homeless.size === 0 ? round() - killedRound + 1 : null;

    await until('the run ended everywhere', () =>
      all()
        .slice(1)
        .every(({ facts }) => facts.hasEnded),
    );
    for (const each of processes) each.send({ kind: 'stop' });
    await Promise.all(processes.map(({ exited }) => exited));
    const results = all()
      .slice(1)
      .map((report) => resultOf(report, rounds));
    const met = new Set(all().flatMap(({ facts }) => facts.met));
    return {
      realVolunteers: volunteers().length,
      equalRoots: results.every(({ state }) => state !== undefined && state === results[0]?.state),
      mergedAfterKill: results.filter(({ mergedRound }) => mergedRound > killedRound + 1).length,
      orphans: orphans.length,
      roundsToNewHost,
      neighborPercent: Math.round((100 * servedBy(volunteers())) / (servedBy(all()) - joiningBytes)),
      countedAsPeers: met.difference(new Set(founders)).size,
    };
  } finally {
    for (const { child } of processes) child.kill('SIGKILL');
    await Promise.all(processes.map(({ exited }) => exited));
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
