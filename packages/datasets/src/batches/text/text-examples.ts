/** Bounded random selections of a text's samples, without the masks of a training recipe. */

import type { TokenStream } from '@murmuration/recipe/ingredients';
import { examplesMax, exampleTokensMax } from '../../defaults.ts';
import { isEmpty, planSamples } from '../../sampling/sample-plan.ts';
import { createSampler, type SamplerOptions } from '../../sampling/sampler.ts';

/** As `SampleSource.sequences` gives them. */
type Samples = readonly Uint32Array[];

export interface TextExamples {
  readonly trained: Samples;
  /** Training samples whose turn has not come yet. */
  readonly waiting: Samples;
  readonly heldOut: Samples;
  /** The conversations of the held-out text. */
  readonly conversations: Samples;
}

type Order = Omit<SamplerOptions, 'batch'>;

/** A whole pass if that is short, else the samples before `position`. */
function draw(stream: TokenStream | undefined, order: Order): Samples {
  const plan = stream && (order.plan ?? planSamples(stream, order));
  if (!stream || !plan || isEmpty(plan)) return [];
  const { windows, tokens } = createSampler(stream, { ...order, plan, batch: 1 });
  const batch = Math.min(windows, examplesMax, Math.ceil((exampleTokensMax * windows) / tokens));
  const position = batch === windows ? 0 : Math.max(0, (order.position ?? 0) - batch);
  return createSampler(stream, { ...order, plan, batch, position }).sequences();
}

function conversationsIn(stream: TokenStream, order: Order): Samples {
  const spans = [...(stream.spans?.() ?? [])].filter(({ kind }) => kind === 'conversation');
  const plan = planSamples(
    { ...stream, read: (start, into) => stream.read(start, into), spans: () => spans },
    order,
  );
  return draw(stream, { ...order, plan: { ...plan, text: { length: 0, read: () => undefined } } });
}

/** `order` is that of training. At position 0, as with a trainer that draws its own samples, all count as trained. */
export function examplesOf(
  training: TokenStream | undefined,
  heldOut: TokenStream,
  order: Order,
): TextExamples {
  const samples = draw(training, order);
  const trained = order.position || samples.length;
  const fixed = {
    context: order.context,
    windowMax: order.windowMax,
    ignored: order.ignored,
    seed: 'examples',
  };
  return {
    trained: samples.slice(0, trained),
    waiting: samples.slice(trained),
    heldOut: draw(heldOut, fixed),
    conversations: conversationsIn(heldOut, fixed),
  };
}
