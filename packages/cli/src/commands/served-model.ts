/** The model behind `murmur serve`: one of text, or one of speech. */

import { settingsOf, speechOperations } from '@murmuration/run';
import type { Endpoint, EndpointInit, TranscriptionInit } from '@murmuration/run/endpoint';
import { type ModelOptions, openModel, openWith } from './newest-model.ts';

interface ServedModel {
  listen(init: Omit<EndpointInit & TranscriptionInit, 'model'>): Promise<Endpoint>;
  /** Absent for a file, and for a model with parts. */
  round(): Promise<number | undefined>;
  close(): Promise<void>;
}

async function openText(options: ModelOptions): Promise<ServedModel> {
  const { createEndpoint } = await import('@murmuration/run/endpoint');
  const model = await openModel(options);
  return {
    listen: (init) => createEndpoint({ ...init, model }),
    round: async () => (model.parts ? undefined : (await model.newest()).round),
    close: () => model.close(),
  };
}

async function openSpeech(options: ModelOptions): Promise<ServedModel> {
  const { createSpeechEndpoint } = await import('@murmuration/run/endpoint');
  const { openSpeechModel } = await speechOperations();
  const model = await openWith(options, () => openSpeechModel(options.store, options));
  const { round } = await model.transcriber();
  return {
    listen: (init) => createSpeechEndpoint({ ...init, model }),
    round: async () => round,
    close: model.close,
  };
}

export async function openServed(options: ModelOptions): Promise<ServedModel> {
  const run =
    options.model === undefined ? await settingsOf(options.store).catch(() => undefined) : undefined;
  return (run?.data.kind === 'speech' ? openSpeech : openText)(options);
}
