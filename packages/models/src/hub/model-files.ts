/** Which files of a repository are the model. */

import { configName, shardsName, weightsName } from '../files/folder/open-folder.ts';
import { preprocessorName } from '../vision/preprocessing.ts';
import { quantizations } from './defaults.ts';
import { HubError } from './errors.ts';
import type { HubName } from './hub-name.ts';

export const tokenizerName = 'tokenizer.json';
/** Many BERT models have it instead. */
export const wordPiecesName = 'vocab.txt';

/** Read beside the weights where they exist. The model card and the license are passed on to exports. */
export const smallNames: readonly string[] = [
  configName,
  'generation_config.json',
  tokenizerName,
  'tokenizer_config.json',
  'special_tokens_map.json',
  'chat_template.jinja',
  'README.md',
  'LICENSE',
];

export const isGguf = (name: string): boolean => /\.gguf$/i.test(name);

const ggufsIn = (names: readonly string[]): readonly string[] =>
  names.filter((name) => isGguf(name) && !/mmproj|imatrix/i.test(name));

function ggufOf(names: readonly string[], quantization: string): string | undefined {
  const wanted = quantization.toLowerCase().replace(/(\.gguf)?$/, '.gguf');
  return ggufsIn(names)
    .filter((name) =>
      ['-', '.', '_'].some((mark) => `${mark}${name}`.toLowerCase().endsWith(`${mark}${wanted}`)),
    )
    .sort((a, b) => a.length - b.length)[0];
}

/** The file that has or lists the weights, or has the tokenizer; nothing if these names are no model. */
export function mainFileOf(
  names: readonly string[],
  { quantization }: HubName,
  isTokenizer: boolean,
  isImageModel = false,
): string | undefined {
  if (quantization !== undefined) return ggufOf(names, quantization);
  const vocabulary =
    names.includes(wordPiecesName) && !names.includes(tokenizerName) ? wordPiecesName : tokenizerName;
  const needed = isTokenizer ? [tokenizerName] : [configName, isImageModel ? preprocessorName : vocabulary];
  const main = (isTokenizer ? [tokenizerName] : [weightsName, shardsName]).find((name) =>
    names.includes(name),
  );
  if (main && needed.every((name) => names.includes(name))) return main;
  const [only, other] = ggufsIn(names);
  return quantizations.map((each) => ggufOf(names, each)).find(Boolean) ?? (other ? undefined : only);
}

function problemOf(
  names: readonly string[],
  { repository, quantization }: HubName,
  isTokenizer: boolean,
  isImageModel: boolean,
): string {
  const has = (pattern: RegExp): boolean => names.some((name) => pattern.test(name));
  const tags = [...new Set(ggufsIn(names).map((name) => /[-.](\w+)\.gguf$/i.exec(name)?.[1] ?? name))];
  const inPython = (loader: string): string =>
    `Convert it in Python, and pass the folder: transformers.${loader}.from_pretrained("${repository}").save_pretrained("model")`;
  if (isImageModel)
    return `has no ${has(/^model\.safetensors/) ? preprocessorName : 'safetensors weights'}. ${inPython('AutoModelForImageClassification')}, and the same with AutoImageProcessor`;
  if (has(/-\d+-of-\d+\.gguf$/) && tags.every((tag) => /^\d+$/.test(tag)))
    return 'has only GGUF files that are split into parts. Choose the repository of the original model';
  if (tags.length > 0)
    return `has no GGUF file for ${quantization ?? quantizations.join(' or ')}. Pass ${repository}:TAG with one of ${tags.filter((tag) => !/^\d+$/.test(tag)).join(', ')}`;
  if (quantization !== undefined) return `has no GGUF files. Omit :${quantization}`;
  if (isTokenizer || (names.includes(configName) && has(/^model\.safetensors/)))
    return `has no ${tokenizerName}. ${inPython('AutoTokenizer')}${isTokenizer ? '' : ', and the same with AutoModelForCausalLM'}`;
  if (has(/^adapter_(model|config)\./))
    return 'contains only a LoRA adapter. Choose its base model, or merge the two with merge_and_unload of peft';
  if (names.includes(configName) && has(/^pytorch_model.*\.bin$/))
    return `has no safetensors weights, only PyTorch pickles, which can run code. ${inPython('AutoModelForCausalLM')}, and the same with AutoTokenizer`;
  return `has no ${names.includes(configName) ? weightsName : configName} and no GGUF file. Choose a text generation model in the transformers or GGUF format`;
}

/** Why `mainFileOf` found nothing. */
export const noModelError = (
  names: readonly string[],
  name: HubName,
  isTokenizer: boolean,
  isImageModel = false,
): HubError =>
  new HubError(`${name.repository} ${problemOf(names, name, isTokenizer, isImageModel)}`, {
    code: 'unsupported',
    repository: name.repository,
  });
