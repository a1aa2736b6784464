/** An endpoint with the real writer and tokenizer, for a model whose logits a test dictates. */
import type { TestContext } from 'node:test';
import { byteTokenizerSource } from '@murmuration/models';
import { openTokenizer } from '@murmuration/tokenizer';
import { createWriter, type LanguageModel } from '@murmuration/training';
import OpenAI from 'openai';
import { type Answered, createEndpoint } from '../../src/endpoint/index.ts';

export interface ServedLogits {
  readonly client: OpenAI;
  readonly url: string;
  /** The first tokens of each reading, as text. */
  readonly prompts: readonly string[];
  readonly answered: readonly Answered[];
}

export const endToken = 257;
export const plainTemplate: string =
  '{% for m in messages %}{{ m.role }}:{{ m.content }}{{ eos_token }}{% endfor %}' +
  '{% if add_generation_prompt %}assistant:{% endif %}';

const shown = (tokens: readonly number[]): string =>
  tokens.map((token) => (token === endToken ? '[end]' : String.fromCharCode(token))).join('');

/** `logitsAt` gives the logits of some tokens at each step of a reading; all others have −∞. */
export async function serveLogits(
  t: TestContext,
  logitsAt: (step: number) => Readonly<Record<number, number>>,
  template: string = plainTemplate,
): Promise<ServedLogits> {
  const tokenizer = openTokenizer({ ...byteTokenizerSource(), begin: undefined, chat: template });
  const prompts: string[] = [];
  const answered: Answered[] = [];
  const logits: LanguageModel = {
    context: 600,
    begin() {
      let step = 0;
      return {
        async read(texts) {
          if (step === 0) prompts.push(...texts.map(shown));
          const given = logitsAt(step++);
          return texts.map(() =>
            Float32Array.from({ length: tokenizer.vocabulary }, (_, token) => given[token] ?? -Infinity),
          );
        },
      };
    },
    async *readAll(tokens) {
      const reading = this.begin();
      for (const token of tokens) yield* await reading.read([[token]]);
    },
    close: async () => undefined,
  };
  const now = { writer: createWriter(logits, tokenizer), tokenizer };
  const endpoint = await createEndpoint({
    model: { name: 'm', newest: async () => now },
    port: 0,
    onAnswer: (answer) => answered.push(answer),
  });
  t.after(() => endpoint.close());
  const { url } = endpoint;
  return { client: new OpenAI({ baseURL: url, apiKey: 'none', maxRetries: 0 }), url, prompts, answered };
}
