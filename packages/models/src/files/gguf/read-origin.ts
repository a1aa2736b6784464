import type { Checkpoint } from '../../checkpoint.ts';
import { originOf } from '../../origin-of.ts';
import type { Metadata } from './metadata.ts';

const atHuggingFace = /^https:\/\/huggingface\.co\/([\w.-]+\/[\w.-]+)\/?$/;

/** What a GGUF file says of the model in it. */
export function readOrigin(metadata: Metadata): Pick<Checkpoint, 'origin'> {
  const text = (key: string): string | undefined => metadata.optionalText(`general.${key}`);
  const address = text('source.repo_url') ?? text('repo_url') ?? '';
  return originOf({
    name: text('name'),
    repository: atHuggingFace.exec(address)?.[1],
    license: text('license'),
    licenseName: text('license.name'),
    licenseLink: text('license.link'),
    languages: metadata.optionalTexts('general.languages'),
  });
}
