import { hash } from 'node:crypto';
import { type GossipsubOpts, StrictSign } from '@libp2p/gossipsub';
import { RPC } from '@libp2p/gossipsub/message';
import { createPeerScoreParams, createTopicScoreParams } from '@libp2p/gossipsub/score';
import { second } from '@murmuration/base';
import {
  meshDegree,
  meshDegreeHigh,
  meshDegreeLow,
  rejectMemoryMs,
  rejectWeight,
  scoreMemoryMs,
  toldSeconds,
  topicPrefix,
} from '../defaults.ts';

/** The one topic of a run. */
export const topicOf = (runId: string): string => `${topicPrefix}${runId}`;

/** Decay per second after which 1 % is left when `memoryMs` have passed. */
const decayOver = (memoryMs: number): number => 0.01 ** (second / memoryMs);

/**
 * Settings of gossipsub for one topic. Rates of delivery are not scored: a run is quiet for minutes and then busy, and
 * a slow link is no fault. Rejected messages are. What we publish goes to neighbours only (at least `meshDegree`
 * peers, if there are as many) and not to everybody we are connected to: what matters is sent again until it has an
 * effect.
 */
export const gossipOptions = (topic: string): Partial<GossipsubOpts> => ({
  globalSignaturePolicy: StrictSign,
  // Every neighbour forwards a copy. Without this, each copy's signature is verified before it is dropped.
  fastMsgIdFn: (message) => hash('sha256', RPC.Message.encode(message), 'base64'),
  allowedTopics: [topic],
  allowPublishToZeroTopicPeers: true,
  emitSelf: false,
  fallbackToFloodsub: false,
  doPX: false,
  D: meshDegree,
  Dlo: meshDegreeLow,
  Dhi: meshDegreeHigh,
  floodPublish: false,
  mcacheGossip: toldSeconds,
  scoreParams: createPeerScoreParams({
    // Many peers behind one address are a laboratory, a provider's router or a container, and no reason for silence. What
    // one machine with many names could do is bounded by the protocol's budgets.
    IPColocationFactorWeight: 0,
    retainScore: scoreMemoryMs,
    topics: {
      [topic]: createTopicScoreParams({
        topicWeight: 1,
        timeInMeshWeight: 0.01,
        timeInMeshQuantum: 1 * second,
        timeInMeshCap: 300,
        firstMessageDeliveriesWeight: 0.1,
        firstMessageDeliveriesDecay: decayOver(rejectMemoryMs),
        firstMessageDeliveriesCap: 50,
        meshMessageDeliveriesWeight: 0,
        meshFailurePenaltyWeight: 0,
        invalidMessageDeliveriesWeight: rejectWeight,
        invalidMessageDeliveriesDecay: decayOver(rejectMemoryMs),
      }),
    },
  }),
});
