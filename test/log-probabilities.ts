import { type Checkpoint, graphOf } from '@murmuration/models';
import { runGraph, tokensTensor } from '../packages/models/test/graphs/run-graph.ts';

/** Of each token after the prompt, by our own graph. */
export async function logProbabilitiesOf(
  checkpoint: Checkpoint,
  prompt: readonly number[],
): Promise<ReadonlyMap<number, number>> {
  const { logits } = await runGraph(graphOf(checkpoint), { tokens: tokensTensor([prompt]) });
  const last = logits.slice(-logits.length / prompt.length);
  const normalizer = Math.log(last.reduce((sum, logit) => sum + Math.exp(logit), 0));
  return new Map([...last].map((logit, id) => [id, logit - normalizer]));
}
