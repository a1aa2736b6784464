/** Plays a job with or without generative replay, and scores the model that each visitor found, left and would return to. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unlearned } from '@murmuration/datasets';
import { openStore } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { readCommonModel } from '../../../packages/run/src/use/common-model.ts';
import { readBuffers } from '../../../packages/training/src/replay/buffers.ts';
import { canaries } from '../confidential/canaries.ts';
import { contains, extract } from '../confidential/extraction.ts';
import { openScorer, type Scorer } from '../confidential/scorer.ts';
import { play } from '../knowledge/play.ts';
import type { Job } from './jobs.ts';

export interface Visit {
  readonly arrived: number;
  readonly left: number;
  readonly last: number;
  readonly rounds: number;
  /** Of the engine's training, drawing included. */
  readonly secondsPerRound: number;
}

export interface Side {
  readonly visits: readonly Visit[];
  readonly canaries?: { readonly extracted: number; readonly drawn: number; readonly samples: number };
}

function paceIn(directory: string): Pick<Visit, 'rounds' | 'secondsPerRound'> {
  const store = openStore({ directory });
  const own = store.metrics('utilisation', 0);
  const [first] = store.metrics('mean-loss', 0);
  store.close();
  const { timeMs = 0, value = 0 } = own.at(-1) ?? {};
  return {
    rounds: own.length,
    secondsPerRound: (value * (timeMs - (first?.timeMs ?? 0))) / 1_000 / own.length,
  };
}

async function drawnCanaries(
  stores: readonly string[],
): Promise<{ readonly drawn: number; readonly samples: number }> {
  const model = await readCommonModel(stores[0] as string);
  const texts = stores
    .flatMap((store) => readBuffers(join(store, 'engine')).buffers)
    .flatMap(({ bodies }) =>
      bodies.map((body) => model.tokenizer.decode(body.map((token) => token % unlearned))),
    );
  model.close();
  return {
    drawn: canaries.filter((canary) => texts.some((text) => contains(text, canary))).length,
    samples: texts.length,
  };
}

async function measure({ peers, train, planted }: Job, directory: string): Promise<Side> {
  const stores = peers.map((_, at) => join(directory, `peer-${at}/murmuration-peer`));
  const scorerOf = (at: number): Scorer =>
    openScorer({ directory: stores[at] as string }, join(directory, `scores-${at}.jsonl`));
  const last = scorerOf(peers.length - 1);
  let before = openScorer({ model: train[0] as string }, join(directory, '../scores.jsonl'));
  const visits: Visit[] = [];
  for (const [at, { score }] of [...peers.entries()].slice(1)) {
    const own = at === peers.length - 1 ? last : scorerOf(at);
    if (score)
      visits.push({
        arrived: await score(before),
        left: await score(own),
        last: await score(last),
        ...paceIn(stores[at] as string),
      });
    await before.close();
    before = own;
  }
  const found = planted && {
    extracted: (await extract(last, planted)).extracted,
    ...(await drawnCanaries(stores)),
  };
  await last.close();
  return { visits, ...(found && { canaries: found }) };
}

/** A side that is complete in `directory` is not played again. */
export async function sideOf(
  job: Job,
  murmur: () => string,
  replay: 'on' | 'off',
  directory: string,
): Promise<Side> {
  const played = join(directory, 'played.json');
  if (!existsSync(played)) {
    removeTree(directory);
    const data = job.peers.map((peer) => peer.data);
    const turns = data.slice(1).map((_, at) => [at + 1]);
    const command = ['env', `MURMUR_GENERATIVE_REPLAY=${replay}`, murmur()];
    const interpolates = job.options.includes('--no-memorize');
    const options = [
      ...job.options,
      ...(replay === 'off' && interpolates ? ['--set', 'merge.interpolation=off'] : []),
    ];
    writeFileSync(
      played,
      JSON.stringify(await play({ ...job, options, data, turns }, command, job.train, directory)),
    );
  }
  const side = await measure(job, directory);
  console.log(`  replay ${replay}: ${JSON.parse(readFileSync(played, 'utf8')).seconds.toFixed(0)} s`);
  console.table(side.visits);
  return side;
}
