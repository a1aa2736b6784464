/**
 * Downloads models from the Hugging Face Hub, with `@huggingface/hub`, into the cache that Python's libraries use.
 *
 * @example
 * const name = parseHubName('HuggingFaceTB/SmolLM2-135M-Instruct');
 * const checkpoint = name && openCheckpoint(await downloadModel(name));
 */
export { cachedSnapshots } from './cache.ts';
export { type DownloadProgress, downloadModel, findConfig } from './download-model.ts';
export { type HubName, hubNameOf, parseHubName } from './hub-name.ts';
export { hubSettings } from './settings.ts';
