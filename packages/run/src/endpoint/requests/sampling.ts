/** The fields that both kinds of requests share. */
import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { choicesMax, penaltyMax, stopsMax, temperatureDefault, temperatureMax } from '../defaults.ts';
import type { Order } from './order.ts';

export const wholeNumber = (min: number, max: number): z.ZodInt => {
  const error = `expected an integer from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
};

const numberIn = (min: number, max: number): z.ZodNumber => {
  const error = `expected a number from ${min} to ${max}`;
  return z.number({ error }).min(min, { error }).max(max, { error });
};

export const yesOrNo: z.ZodBoolean = z.boolean({ error: 'expected true or false' });

/** A union tells the error of its only member that fits by type: so each has the same one. */
const stop = { error: `expected a non-empty string, or a list of at most ${stopsMax} of them` };
const stopText = z.string(stop).min(1, stop);

/** Clients send `null` for what they do not set. */
export const samplingFields = {
  model: z.string({ error: 'expected the name of a model' }).nullish(),
  temperature: numberIn(0, temperatureMax).nullish(),
  top_p: numberIn(0, 1).nullish(),
  frequency_penalty: numberIn(-penaltyMax, penaltyMax).nullish(),
  presence_penalty: numberIn(-penaltyMax, penaltyMax).nullish(),
  max_tokens: wholeNumber(1, Number.MAX_SAFE_INTEGER).nullish(),
  n: wholeNumber(1, choicesMax).nullish(),
  seed: z.int({ error: 'expected an integer' }).nullish(),
  stop: z.union([stopText, z.array(stopText).max(stopsMax, stop)], stop).nullish(),
  stream: yesOrNo.nullish(),
  stream_options: z
    .object(
      { include_usage: yesOrNo.nullish() },
      { error: 'expected an object such as {"include_usage": true}' },
    )
    .nullish(),
};

const samplingSchema = z.object(samplingFields);

export function samplingOf(
  request: z.infer<typeof samplingSchema>,
): Omit<Order, 'prompts' | 'echoes' | 'promptTokens' | 'tokensMax' | 'logprobs' | 'tools' | 'text'> {
  const { model, temperature, top_p, seed, stop, stream, stream_options } = request;
  return {
    model: model ?? undefined,
    // With no share of the probability there is the likeliest token left.
    temperature: top_p === 0 ? 0 : (temperature ?? temperatureDefault),
    topP: top_p || 1,
    frequencyPenalty: request.frequency_penalty ?? 0,
    presencePenalty: request.presence_penalty ?? 0,
    stop: typeof stop === 'string' ? [stop] : (stop ?? []),
    seed: String(seed ?? randomUUID()),
    streams: stream ?? false,
    countsAtEnd: stream_options?.include_usage ?? false,
  };
}
