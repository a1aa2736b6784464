import OpenAI from 'openai';
import { startStopwatch, type Times } from './processor-time.ts';
import { lineOf, model, oneThread, userOf, type Version } from './version.ts';

const requests = 32;
const answerTokens = 40;

/** Concurrent requests to `murmur serve`, after one that loads the model. Times are per generated token. */
export async function concurrentAnswers(
  version: Version,
  prompts: readonly string[],
): Promise<Times & { readonly tokens: number }> {
  const server = userOf(version);
  server.start(['serve', '--model', model, '--listen', '127.0.0.1:0', '--json', ...oneThread]);
  try {
    const served = await lineOf<{ url: string; model: string }>(server, 'listening');
    const client = new OpenAI({ baseURL: served.url, apiKey: 'none', maxRetries: 0 });
    const ask = async (content: string, tokensMax: number): Promise<number> => {
      const { usage } = await client.chat.completions.create({
        model: served.model,
        messages: [{ role: 'user', content }],
        max_tokens: tokensMax,
        temperature: 0,
      });
      return Number(usage?.completion_tokens);
    };
    await ask('Hello', 2);
    const stopwatch = startStopwatch();
    const counts = await Promise.all(
      prompts.slice(0, requests).map((prompt) => ask(`${prompt} Explain in detail.`, answerTokens)),
    );
    const tokens = counts.reduce((sum, count) => sum + count);
    return { ...stopwatch(tokens), tokens };
  } finally {
    await server.stop();
  }
}
