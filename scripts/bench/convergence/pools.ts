/** Members that merge the deltas of their volunteers. Without volunteers it is the flat mean. */
import { handOver, type PooledDelta } from '@murmuration/delta';
import { genesisState } from '../../../packages/protocol/src/ledger/genesis-state.ts';
import { decide, peerOf } from '../../lab/ledger.ts';
import { makeBlock, modelsOf, type Observe, type Offer } from './methods.ts';
import { type Crowd, roundsOf } from './plan.ts';
import type { Trainee, World } from './world.ts';

/** Each pool gets a mix of the volunteers' languages. */
function languageOf({ plan: { peers, crowd }, data }: World, index: number): number {
  const { ownLanguages } = crowd as Crowd;
  const turn = index + Math.floor(index / Math.max(peers, data.length));
  const common = data.length - ownLanguages;
  return index < peers || ownLanguages === 0 ? turn % common : common + (turn % ownLanguages);
}

export async function trainInPools(world: World, observe: Observe): Promise<void> {
  const { plan, setting } = world;
  const { volunteers, slowness, areInvited } = plan.crowd as Crowd;
  const trainees: Trainee[] = [];
  for (let index = 0; index < plan.peers + volunteers; index++)
    trainees.push(await world.createTrainee(index, [languageOf(world, index)]));
  const textOf = ({ index }: Trainee): number => world.texts[languageOf(world, index)] as number;
  /** Rounds that a volunteer's delta takes. Its gradient is that of the first one's parameters. */
  const period = Math.ceil(slowness / plan.roundSteps);

  async function poolOf(host: Trainee, round: number): Promise<PooledDelta[]> {
    const pool: PooledDelta[] = [];
    for (let index = host.index + plan.peers; index < trainees.length; index += plan.peers) {
      const volunteer = trainees[index] as Trainee;
      const phase = (round + host.index + Math.floor(index / plan.peers)) % period;
      if (phase === 0) await volunteer.train((period * plan.roundSteps) / slowness, round);
      if (phase < period - 1 || volunteer.counters.stepsSinceEncode === 0) continue;
      const delta = await volunteer.encode();
      handOver(volunteer.head, delta.blob);
      pool.push({ ...delta, author: peerOf(index), isInvited: areInvited });
    }
    return pool;
  }

  // A flat mean has more members than a run has founders.
  const members = trainees.slice(0, plan.peers);
  let state = genesisState({ ...setting.run, founders: members.map(({ index }) => peerOf(index)) });
  let [tokens, bytes] = [0, 0];
  for (let round = 0; round < roundsOf(plan); round++) {
    const offers: Offer[] = [];
    for (const trainee of members) {
      await trainee.train(plan.roundSteps, round);
      const pool = await poolOf(trainee, round);
      const delta = await trainee.encode(pool);
      offers.push({
        trainee,
        delta,
        sequence: round,
        testimony: { text: textOf(trainee), scores: null, results: null },
      });
      tokens += pool.reduce((sum, each) => sum + each.tokens, delta.tokens);
      bytes += delta.bytes.length / plan.peers;
    }
    const decided = decide(setting.run, state, offers, round + 1);
    makeBlock(world, trainees, offers, decided.execution);
    state = decided.state;
    await observe({
      steps: (round + 1) * plan.roundSteps,
      tokens,
      bytes,
      models: modelsOf(setting.run, trainees),
    });
  }
}
