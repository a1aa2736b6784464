/** OpenAI's `/v1/audio/transcriptions`, for a speech model. */

import { FactError, subtitleOf } from '@murmuration/base';
import { type Exchange, invalidValue, type Routes, readBytes } from '@murmuration/system/web';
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

/** The run fixes the language, and decoding is greedy. So `model`, `language`, `prompt` and `temperature` have no effect. */
async function readForm(exchange: Exchange) {
  const body = await readBytes(exchange, uploadBytesMax, 'Compress or split the recording.');
  const form = await new Response(body, { headers: exchange.req.header() })
    .formData()
    .catch(() => new FormData());
  const [file, wanted] = [form.get('file'), form.get('response_format') ?? 'json'];
  if (!(file instanceof Blob))
    throw invalidValue('file', 'expected a recording, in a multipart/form-data request.');
  const format = formats.find((each) => each === wanted);
  if (!format) throw invalidValue('response_format', `expected one of ${formats.join(', ')}.`);
  if (/^true$/i.test(`${form.get('stream')}`))
    throw invalidValue('stream', 'transcripts are not streamed. Omit it.');
  if (form.getAll('timestamp_granularities[]').includes('word'))
    throw invalidValue('timestamp_granularities', 'only segments have timestamps.');
  return { audio: await file.bytes(), format };
}

export function createTranscriptionRoutes({ model, onTranscript }: TranscriptionInit, name: string): Routes {
  const line = createWaitingLine();
  const handle = (exchange: Exchange): Promise<Response> =>
    // An upload is read in its turn, so that one at a time is in memory.
    line.enter(async () => {
      const { signal } = exchange.env;
      const { audio, format } = await readForm(exchange);
      const { seconds, segments } = await model.transcribe(audio, { signal }).catch((error: unknown) => {
        throw error instanceof FactError && error.facts.problem
          ? invalidValue('file', `${error.facts.problem}.`)
          : error;
      });
      const text = segments.map((segment) => segment.text).join(' ');
      onTranscript?.({ seconds, bytes: Buffer.byteLength(text) });
      if (format === 'json') return exchange.json({ text });
      if (format === 'verbose_json') {
        const numbered = segments.map((segment, id) => ({ id, ...segment }));
        return exchange.json({
          task: 'transcribe',
          language: model.language,
          duration: seconds,
          text,
          segments: numbered,
        });
      }
      return exchange.text(
        format === 'text'
          ? `${text}\n`
          : segments.map((segment, at) => subtitleOf(format, segment, at)).join(''),
      );
    }, exchange.env.signal);
  return listingRoutes(() => [name]).post('/v1/audio/transcriptions', handle);
}
