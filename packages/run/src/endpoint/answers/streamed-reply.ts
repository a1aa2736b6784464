import type { Order } from '../requests/order.ts';
import { type AnswerForm, endingOf } from './answer-form.ts';
import { Choice } from './choice.ts';
import type { AnswerHead, Reply, Usage } from './reply.ts';

export function createStreamedReply(
  sendEvent: (data: object) => void,
  form: AnswerForm,
  order: Order,
): Reply {
  const choices = order.echoes.map((echo) => new Choice(order, echo));
  let head: AnswerHead | undefined;
  const send = (parts: readonly object[], usage: Usage | null = null): void =>
    sendEvent({ ...head, object: form.piece, choices: parts, ...(order.countsAtEnd && { usage }) });
  function sendText(index: number): void {
    const piece = choices[index]?.takeText();
    if (piece) send([{ index, ...form.delta(piece) }]);
  }
  return {
    begin(given) {
      head = given;
      for (const index of choices.keys()) {
        if (form.opening) send([{ index, ...form.opening }]);
        // An echo waits for its log probabilities.
        if (!order.logprobs) sendText(index);
      }
    },
    addText(text, index) {
      choices[index]?.addText(text);
      sendText(index);
    },
    addReasoning: (reasoning, index) =>
      send([{ index, ...form.delta({ text: '', reasoning, tokens: undefined, calls: [] }) }]),
    addToken: (token, index) => choices[index]?.addToken(token),
    end(written, usage) {
      for (const [index, each] of written.entries()) {
        const rest = (choices[index] as Choice).takeRest();
        if (rest.text || rest.tokens?.length || rest.calls.length) send([{ index, ...form.delta(rest) }]);
        send([{ index, ...form.last(endingOf(each, rest)) }]);
      }
      if (order.countsAtEnd) send([], usage);
    },
  };
}
