/** What the endpoint does with its model, by path. */

import { createEventStream, Refusal, type Route, readJson, sendJson } from '@murmuration/system/web';
import type { Tokenizer } from '@murmuration/tokenizer';
import { type AnswerForm, chatForm, completionForm } from './answers/answer-form.ts';
import type { Answered } from './answers/answer-order.ts';
import { answerOrder } from './answers/answer-order.ts';
import { checkName, namesOf } from './answers/model-name.ts';
import { createStreamedReply } from './answers/streamed-reply.ts';
import { createWaitingLine } from './answers/waiting-line.ts';
import { createWholeReply } from './answers/whole-reply.ts';
import type { NewestModel } from './newest-model.ts';
import { readChatRequest } from './requests/chat-request.ts';
import { readCompletionRequest } from './requests/completion-request.ts';
import type { Order } from './requests/order.ts';

export interface ModelRoutesInit {
  /** Stays open when the endpoint closes. */
  readonly model: NewestModel;
  /** Hears of each answer that came about, never of its text. */
  onAnswer?(answer: Answered): void;
}

export function listingRoutes(names: () => readonly string[]): readonly Route[] {
  const entry = {
    object: 'model',
    created: Math.floor(Date.now() / 1_000),
    owned_by: 'murmuration',
  };
  return [
    {
      method: 'GET',
      path: '/v1/models',
      handle: ({ response }) =>
        sendJson(response, 200, { object: 'list', data: names().map((id) => ({ id, ...entry })) }),
    },
    {
      method: 'GET',
      path: '/v1/models/',
      handle({ response, rest }) {
        checkName(rest, names());
        sendJson(response, 200, { id: rest, ...entry });
      },
    },
  ];
}

/** `name` is what clients call the model. */
export async function createModelRoutes(
  { model, onAnswer }: ModelRoutesInit,
  name: string,
): Promise<readonly Route[]> {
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
    (
      read: (request: unknown, tokenizer: Tokenizer, context: number) => Order,
      form: AnswerForm,
    ): Route['handle'] =>
    async ({ request, response, signal }) => {
      const order = read(await readJson(request), tokenizer, context);
      checkName(order.model, names());
      checkLength(order);
      const reply = order.streams
        ? createStreamedReply(createEventStream(response), form, order)
        : createWholeReply(response, form, order);
      const answered = await answerOrder({ model, name, line }, order, {
        prefix: form.prefix,
        reply,
        signal,
      });
      onAnswer?.(answered);
    };

  return [
    ...listingRoutes(names),
    { method: 'POST', path: '/v1/chat/completions', handle: answering(readChatRequest, chatForm) },
    { method: 'POST', path: '/v1/completions', handle: answering(readCompletionRequest, completionForm) },
  ];
}
