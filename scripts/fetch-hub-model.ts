/**
 * Downloads DistilGPT2 (Apache-2.0, 354 MB) into Hugging Face's cache, for tests and benchmarks.
 *
 *     node --conditions=murmuration-source scripts/fetch-hub-model.ts
 */
import { downloadModel } from '@murmuration/models/hub';

/** The folder of the model. */
export const fetchHubModel = (): Promise<string> =>
  downloadModel({
    repository: 'distilbert/distilgpt2',
    revision: '2290a62682d06624634c1f46a6ad5be0f47f38aa',
  });

if (import.meta.main) console.log(`the model is in ${await fetchHubModel()}`);
