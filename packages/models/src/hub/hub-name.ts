import { existsSync } from 'node:fs';
import { HubError } from './errors.ts';

/** `owner/name[@revision][:quantization]`. */
export interface HubName {
  readonly repository: string;
  /** A branch, tag or commit. */
  readonly revision?: string;
  /** Which GGUF file, as in llama.cpp: `Q8_0`, or a file's name. */
  readonly quantization?: string;
}

const word = String.raw`\w[\w.-]*`;
const site = String.raw`(?:(?:https?://)?(?:huggingface\.co|hf\.co)/|hf://)`;
const namePattern = new RegExp(`^${site}?(${word}/${word})(?:@(${word}(?:/${word})*))?(?::(${word}))?$`);
const pagePattern = new RegExp(
  `^${site}(${word}/${word})(?:/(?:tree|blob|resolve)/(${word})(?:/(${word}\\.gguf))?)?/?(?:\\?.*)?$`,
);
const filePattern = /\.(onnx|gguf|json|safetensors|bin|pt|pth|model|txt|gz)$/i;

/** Names without an owner that `transformers` still accepts. */
const legacyNames = /^(distilgpt2|gpt2(-(medium|large|xl))?)$/;

/** The parts of a model's name or of its page's address; nothing for any other text. */
export function parseHubName(text: string): HubName | undefined {
  if (legacyNames.test(text))
    return { repository: `${text === 'distilgpt2' ? 'distilbert' : 'openai-community'}/${text}` };
  const [, repository, revision, quantization] = pagePattern.exec(text) ?? namePattern.exec(text) ?? [];
  if (repository === undefined || filePattern.test(repository)) return undefined;
  return { repository, ...(revision && { revision }), ...(quantization && { quantization }) };
}

/**
 * The hub name that somebody typed; nothing for a path. An existing path always wins. Throws `HubError` `not-found` for
 * a single word that is neither, such as a name of Ollama.
 */
export function hubNameOf(text: string): HubName | undefined {
  if (existsSync(text)) return undefined;
  const name = parseHubName(text);
  const [, model, tag] = new RegExp(`^(\\w${word})(:${word})?$`).exec(text) ?? [];
  if (name || model === undefined || filePattern.test(text)) return name;
  const cause = tag
    ? `${text} looks like an Ollama name, and models are downloaded from Hugging Face`
    : `${text} is not a local file or folder, or a Hugging Face model name`;
  throw new HubError(
    `${cause}. Pass owner/name, such as HuggingFaceTB/SmolLM2-135M-Instruct; search at https://huggingface.co/models?search=${model}`,
    { code: 'not-found', name: text },
  );
}
