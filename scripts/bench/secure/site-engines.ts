/**
 * The run that `murmur train` plans, trained to the end of its schedule by one engine for each site, all in this process.
 * Consensus and masks, which cancel exactly, are left out: with them, ten sites take minutes.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type RunConfig, runIdOf } from '@murmuration/base';
import type { Evaluation } from '@murmuration/engine';
import { peerOf } from '@murmuration/run';
import { decodeStep, encodeStep } from '@murmuration/secure';
import { openStore } from '@murmuration/store';
import { createSchedule } from '@murmuration/training';
import { createChildEngine } from '../../../packages/engine/src/child/create-child-engine.ts';
import { runFiles } from '../../../packages/peer/src/run-files.ts';
import { checkedRequest, type TrainRequest } from '../../../packages/run/src/create/request.ts';
import { planNewRun } from '../../../packages/run/src/train/plan.ts';
import { blockAt } from '../../lab/ledger.ts';

export interface SiteStudy {
  /** One for each site. */
  readonly files: readonly string[];
  readonly test: string;
  readonly task: Pick<TrainRequest, 'label' | 'duration' | 'horizon' | 'schema'>;
}

async function openSite(run: RunConfig, founder: string, directory: string, file: string) {
  const store = openStore({ directory: founder, readOnly: true });
  const model = { ...runFiles(run, store), graph: readFileSync(store.blobPath(run.model.graph) as string) };
  store.close();
  const self = peerOf(directory);
  const device = { wish: 'cpu', name: 'cpu', reason: 'as requested' } as const;
  const engine = await createChildEngine(
    { ...model, run, runId: runIdOf(run), self, directory, data: [file], threads: 1, niceness: 0, device },
    { schedule: createSchedule() },
  );
  const { samples } = await engine.open(blockAt(0));
  assert(samples);
  if (run.sites) await engine.beginSummedSteps(blockAt(0));
  return { engine, author: self, weight: samples.count };
}

type Site = Awaited<ReturnType<typeof openSite>>;

async function stepBySum(run: RunConfig, sites: readonly Site[], round: number, samples: number) {
  const range = { sites: sites.length, bound: run.inner.clipNorm };
  const vectors: Int32Array[] = [];
  for (const { engine, weight } of sites) {
    const figures = { ...(await engine.siteGradient()), isImproving: true, isSpent: false };
    vectors.push(encodeStep(figures, weight / samples, range));
  }
  const sum = vectors.reduce((all, own) => all.map((value, at) => value + (own[at] as number)));
  for (const { engine } of sites) await engine.stepBySum({ ...decodeStep(sum, range), round, samples });
}

async function playRound(run: RunConfig, sites: readonly Site[], round: number): Promise<void> {
  const weights = sites.map(({ weight }) => weight);
  const samples = weights.reduce((sum, weight) => sum + weight);
  const { steps } = run.round;
  if (run.sites) for (let step = 0; step < steps; step++) await stepBySum(run, sites, round, samples);
  else for (const { engine } of sites) await engine.train({ steps, round, samples });
  const [parent, block] = [blockAt(round), blockAt(round + 1)];
  const inputs = [];
  for (const { engine, ...site } of sites)
    inputs.push({ ...(await engine.encode({ base: parent, baseHeight: round })), ...site, clip: 1 });
  const execution = {
    parent,
    height: round + 1,
    inputs,
    kappa: samples / Math.hypot(...weights),
    outerStep: 1,
  };
  const blobs = new Map(inputs.map(({ blob, bytes }) => [blob, bytes]));
  for (const [at, { blob }] of inputs.entries()) {
    const { engine } = sites[at] as Site;
    await engine.apply(block, execution, blobs, [blob]);
    await engine.settle(block);
  }
}

/** Returns the evaluation on the test set. */
export async function trainSites(
  { files, test, task }: SiteStudy,
  isMasked: boolean,
  folder: string,
): Promise<Evaluation> {
  const directory = join(folder, 'founder');
  const homeOf = (at: number): string => join(folder, `${at}`);
  const masking = isMasked && { sites: files.map((_, at) => peerOf(homeOf(at))) };
  const request = checkedRequest({ ...task, ...masking, directory, role: 'observer' });
  const { run } = await (await planNewRun(request, directory)).create();
  const { schedule } = run.inner;
  assert(schedule.kind === 'cosine' && schedule.floorRound);
  const sites: Site[] = [];
  for (const [at, file] of files.entries()) sites.push(await openSite(run, directory, homeOf(at), file));
  for (let round = 0; round < schedule.floorRound; round++) await playRound(run, sites, round);
  return (sites[0] as Site).engine.evaluate({ data: [test] });
}
