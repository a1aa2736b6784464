/** What keeps the model from learning: problem, cause and remedy. */

import { driftInWords, type Warning } from '@murmuration/run';
import { formatShare, lossInWords } from '@murmuration/system/command';
import { shortName } from './peer-names.ts';

type LowWeight = Extract<Warning, { kind: 'low-weight' }>;

const causes: Readonly<Record<LowWeight['cause'], (peer: string) => string>> = {
  guest: (peer) =>
    `it is a guest, and the weight of guests is capped. A founder can make it a member: murmur invite ${peer}`,
  slow: () =>
    'it trains too slowly to contribute to most rounds. Give it more --threads or a GPU, or create the run with a ' +
    'longer --grace.',
  late: () =>
    'most of its deltas arrive too late for their round. Check its upload bandwidth and its --up limit, or create the ' +
    'run with a longer --grace.',
  distrusted: () =>
    "its deltas are clipped, or other members' scores of them are low. Check its data and its training loss.",
};

function warningInWords(warning: Warning, unit: string): string {
  switch (warning.kind) {
    case 'low-weight': {
      const { peer, weight, cause } = warning;
      return `Peer ${shortName(peer)} has only ${formatShare(weight)} of the weight in the latest rounds: ${causes[cause](peer)}`;
    }
    case 'large-peer-absent':
      return (
        `The model hardly changes: peer ${shortName(warning.peer)} is not training, and has more than twice the ` +
        'samples of those that are. Start that peer, or create a new run without it.'
      );
    case 'damaged':
      return (
        `The model is damaged: it has drifted ${driftInWords(warning.share)} nats a token from the base model on ` +
        'general prompts. Create a new run with a higher --replay, or a lower --learning-rate.'
      );
    case 'low-recall':
      return (
        `The model has learned little of this peer's data: its recall is only ${formatShare(warning.share)}. Check the ` +
        'study material with `murmur data show`. Create a new run with more --rounds, a lower --replay or a larger model.'
      );
    case 'below-baseline':
      return (
        `The model is worse than a bag of words on this peer's data: ${formatShare(warning.share)} against ${formatShare(warning.baseline)}. ` +
        "It may be undertrained, or its encoder may not know the data's language. Create a new run with more --rounds, or with " +
        'an encoder for that language, such as sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2.'
      );
    case 'long-conversations':
      return (
        `${warning.count} of ${warning.of} conversations ${warning.count === 1 ? 'is' : 'are'} truncated or skipped: the ` +
        `context of ${warning.context} tokens is too short. Shorten them, or create the run with a larger --context.`
      );
    case 'loss-rising': {
      const { best, latest } = warning;
      return (
        `Validation loss is rising, from ${lossInWords(best.loss, unit)} after round ${best.round} to ` +
        `${lossInWords(latest.loss, unit)} after round ${latest.round}: the model overfits, or the learning rate is too ` +
        'high. Use the best round with `murmur export --best`, unless you train with --privacy. Add data, or create the run with a lower --learning-rate.'
      );
    }
  }
}

/** An open run may have hundreds of guests. */
const peersNamedMax = 3;

/** One paragraph for each. */
export function warningsInWords(warnings: readonly Warning[], unit: string): readonly string[] {
  const unnamed = new Set<Warning>(warnings.filter(({ kind }) => kind === 'low-weight').slice(peersNamedMax));
  return [
    ...warnings.filter((warning) => !unnamed.has(warning)).map((warning) => warningInWords(warning, unit)),
    ...(unnamed.size > 0
      ? [`${unnamed.size + peersNamedMax} peers have a low weight; --json lists them all.`]
      : []),
  ];
}
