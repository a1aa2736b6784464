/** What the endpoint does with its model, by path. */

import {
  createRoutes,
  type Exchange,
  Refusal,
  type Routes,
  readJson,
  sendEvents,
} from '@murmuration/system/web';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { NewestModel } from '../use/newest-model.ts';
import { type AnswerForm, chatForm, completionForm } from './answers/answer-form.ts';
import { type Answered, answerOrder } from './answers/answer-order.ts';
import { checkName, namesOf } from './answers/model-name.ts';
import type { Reply } from './answers/reply.ts';
import { createStreamedReply } from './answers/streamed-reply.ts';
import { createWaitingLine } from './answers/waiting-line.ts';
import { createWholeReply } from './answers/whole-reply.ts';
import { readChatRequest } from './requests/chat-request.ts';
import { readCompletionRequest } from './requests/completion-request.ts';
import type { Order } from './requests/order.ts';

export interface ModelRoutesInit {
  /** Stays open when the endpoint closes. */
  readonly model: NewestModel;
  /** Hears of each answer that came about, never of its text. */
  onAnswer?(answer: Answered): void;
}

export function listingRoutes(names: () => readonly string[]): Routes {
  const entry = {
    object: 'model',
    created: Math.floor(Date.now() / 1_000),
    owned_by: 'murmuration',
  };
  return createRoutes()
    .get('/v1/models', (exchange) =>
      exchange.json({ object: 'list', data: names().map((id) => ({ id, ...entry })) }),
    )
    .get('/v1/models/:id{.+}', (exchange) => {
      const id = exchange.req.param('id');
      checkName(id, names());
      return exchange.json({ id, ...entry });
    });
}

/** `name` is what clients call the model. */
export async function createModelRoutes({ model, onAnswer }: ModelRoutesInit, name: string): Promise<Routes> {
  const line = createWaitingLine();
  const { tokenizer, writer } = await model.newest();
  const { context } = writer;
  const names = (): readonly string[] => namesOf(name, model.parts?.());

  function checkLength({ prompts, tokensMax }: Order): void {
    const longest = Math.max(...prompts.map(({ tokens }) => tokens.length));
    if (longest < context || (longest === context && tokensMax === 0)) return;
    throw new Refusal(
      `The model's context length is ${context} tokens for prompt and completion together, got ${longest}. ` +
        'Shorten the prompt.',
      { status: 400, code: 'context_length_exceeded' },
    );
  }

  const answering =
    (read: (request: unknown, tokenizer: Tokenizer, context: number) => Order, form: AnswerForm) =>
    async (exchange: Exchange): Promise<Response> => {
      const order = read(await readJson(exchange), tokenizer, context);
      checkName(order.model, names());
      checkLength(order);
      const { signal } = exchange.env;
      async function answer(reply: Reply): Promise<void> {
        const answered = await answerOrder({ model, name, line }, order, {
          prefix: form.prefix,
          reply,
          signal,
        });
        onAnswer?.(answered);
      }
      if (order.streams)
        return sendEvents(exchange, (send) => answer(createStreamedReply(send, form, order)));
      const whole = Promise.withResolvers<object>();
      await answer(createWholeReply(whole.resolve, form, order));
      return exchange.json(await whole.promise);
    };

  return listingRoutes(names)
    .post('/v1/chat/completions', answering(readChatRequest, chatForm))
    .post('/v1/completions', answering(readCompletionRequest, completionForm));
}
