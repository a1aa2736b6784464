/**
 * Downloads models from the Hugging Face Hub, with `@huggingface/hub`, into the cache that Python's libraries use.
 *
 * @example
 * const name = parseHubName('HuggingFaceTB/SmolLM2-135M-Instruct');
 * const checkpoint = name && openCheckpoint(await downloadModel(name));
 */
export { type DownloadInit, type DownloadProgress, downloadModel } from './download-model.ts';
export { HubError, type HubErrorCode } from './errors.ts';
export { type HubName, hubNameOf, parseHubName } from './hub-name.ts';
export { type HubSettings, hubSettings } from './settings.ts';
