import type { Order } from '../requests/order.ts';
import { type AnswerForm, endingOf } from './answer-form.ts';
import { Choice } from './choice.ts';
import type { AnswerHead, Reply } from './reply.ts';

export function createWholeReply(send: (body: object) => void, form: AnswerForm, order: Order): Reply {
  const choices = order.echoes.map((echo) => new Choice(order, echo));
  let head: AnswerHead | undefined;
  return {
    begin(given) {
      head = given;
    },
    addText: () => undefined,
    addReasoning: () => undefined,
    addToken: (token, index) => choices[index]?.addToken(token),
    end(written, usage) {
      const finished = written.map((each, index) => {
        const choice = choices[index] as Choice;
        choice.addText(each.text);
        const whole = { ...choice.takeRest(), reasoning: each.reasoning };
        return { index, ...form.choice(whole, endingOf(each, whole)) };
      });
      send({ ...head, object: form.object, choices: finished, usage });
    },
  };
}
