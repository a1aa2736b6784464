/** OpenAI's `/v1/audio/transcriptions`, for a speech model. */

import { FactError, subtitleOf } from '@murmuration/base';
import { Refusal, type Route, readBytes, sendJson } from '@murmuration/system/web';
import type { Segment } from '@murmuration/training';
import { createWaitingLine } from './answers/waiting-line.ts';
import { uploadBytesMax } from './defaults.ts';
import { listingRoutes } from './model-routes.ts';

export interface TranscriptionInit {
  readonly model: {
    readonly name: string;
    readonly language: string;
    transcribe(
      audio: Uint8Array,
      options: { readonly signal: AbortSignal },
    ): Promise<{ readonly seconds: number; readonly segments: readonly Segment[] }>;
  };
  /** Hears of each transcript, never of its text. */
  onTranscript?(facts: { readonly seconds: number; readonly bytes: number }): void;
}

const formats = ['json', 'text', 'srt', 'vtt', 'verbose_json'] as const;

const invalid = (param: string, problem: string): Refusal =>
  new Refusal(`${param}: ${problem}`, { status: 400, code: 'invalid_value', param });

/** The run fixes the language, and decoding is greedy. So `model`, `language`, `prompt` and `temperature` have no effect. */
async function readForm({ request }: Parameters<Route['handle']>[0]) {
  const body = await readBytes(request, uploadBytesMax, 'Compress or split the recording.');
  const headers = { 'content-type': request.headers['content-type'] ?? '' };
  const form = await new Response(body, { headers }).formData().catch(() => new FormData());
  const [file, wanted] = [form.get('file'), form.get('response_format') ?? 'json'];
  if (!(file instanceof Blob))
    throw invalid('file', 'expected a recording, in a multipart/form-data request.');
  const format = formats.find((each) => each === wanted);
  if (!format) throw invalid('response_format', `expected one of ${formats.join(', ')}.`);
  if (/^true$/i.test(`${form.get('stream')}`))
    throw invalid('stream', 'transcripts are not streamed. Omit it.');
  if (form.getAll('timestamp_granularities[]').includes('word'))
    throw invalid('timestamp_granularities', 'only segments have timestamps.');
  return { audio: await file.bytes(), format };
}

export function createTranscriptionRoutes(
  { model, onTranscript }: TranscriptionInit,
  name: string,
): readonly Route[] {
  const line = createWaitingLine();
  const handle: Route['handle'] = (exchange) =>
    // An upload is read in its turn, so that one at a time is in memory.
    line.enter(async () => {
      const { response, signal } = exchange;
      const { audio, format } = await readForm(exchange);
      const { seconds, segments } = await model.transcribe(audio, { signal }).catch((error: unknown) => {
        throw error instanceof FactError && error.facts.problem
          ? invalid('file', `${error.facts.problem}.`)
          : error;
      });
      const text = segments.map((segment) => segment.text).join(' ');
      onTranscript?.({ seconds, bytes: Buffer.byteLength(text) });
      if (format === 'json') return sendJson(response, 200, { text });
      if (format === 'verbose_json') {
        const numbered = segments.map((segment, id) => ({ id, ...segment }));
        return sendJson(response, 200, {
          task: 'transcribe',
          language: model.language,
          duration: seconds,
          text,
          segments: numbered,
        });
      }
      response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8' });
      response.end(
        format === 'text'
          ? `${text}\n`
          : segments.map((segment, at) => subtitleOf(format, segment, at)).join(''),
      );
    }, exchange.signal);
  return [...listingRoutes(() => [name]), { method: 'POST', path: '/v1/audio/transcriptions', handle }];
}
