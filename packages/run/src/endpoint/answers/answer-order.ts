/** What becomes of an order: it waits for its turn, and then the newest model writes. */
import { randomUUID } from 'node:crypto';
import type { NewestModel, ReadyModel } from '../../use/newest-model.ts';
import { choicesTogether } from '../defaults.ts';
import type { Order } from '../requests/order.ts';
import { checkName, fullNameOf, namesOf, partIn } from './model-name.ts';
import type { AnswerHead, Reply, Usage } from './reply.ts';
import type { WaitingLine } from './waiting-line.ts';
import { writeChoices } from './write-choices.ts';

export interface AnswerComponents {
  readonly model: NewestModel;
  /** What clients call it. */
  readonly name: string;
  readonly line: WaitingLine;
}

export interface Answered extends Usage {
  /** With its part and its round. */
  readonly model: string;
  /** Of the text that it wrote, and 8 for each log probability. */
  readonly bytes: number;
}

const headOf = (prefix: string, name: string, now: ReadyModel): AnswerHead => ({
  id: `${prefix}${randomUUID().replaceAll('-', '')}`,
  created: Math.floor(Date.now() / 1_000),
  model: fullNameOf(name, now),
  ...(now.stateRoot && { system_fingerprint: `fp_${now.stateRoot.slice(0, 16)}` }),
});

/** Says what it took. Throws `Refusal`, and what the model and its writer throw. */
export const answerOrder = (
  { model, name, line }: AnswerComponents,
  order: Order,
  { prefix, reply, signal }: { readonly prefix: string; readonly reply: Reply; readonly signal: AbortSignal },
): Promise<Answered> =>
  line.enter(async (turn) => {
    const now = await model.newest({ part: partIn(order.model, name), text: order.text });
    turn.use(now.writer);
    checkName(order.model, namesOf(name, model.parts?.()), now);
    const head = headOf(prefix, name, now);
    reply.begin(head);
    let logprobs = 0;
    const writing = writeChoices(order, {
      writer: now.writer,
      signal,
      onText: reply.addText,
      onReasoning: order.separatesReasoning && reply.addReasoning,
      onToken(token, choice) {
        if (token.logprob !== undefined) logprobs += 1 + token.top.length;
        reply.addToken(token, choice);
      },
    });
    // An order with many choices is a batch by itself, and keeps the writer's queue short by keeping its turn.
    if (now.writer.batches && order.prompts.length <= choicesTogether) turn.pass();
    const written = await writing;
    const completion = written.reduce((sum, { tokens }) => sum + tokens, 0);
    const usage: Usage = {
      prompt_tokens: order.promptTokens,
      completion_tokens: completion,
      total_tokens: order.promptTokens + completion,
    };
    reply.end(written, usage);
    const bytes = written.reduce(
      (sum, { text, reasoning = '' }) => sum + Buffer.byteLength(reasoning + text),
      8 * logprobs,
    );
    return { model: head.model, bytes, ...usage };
  }, signal);
