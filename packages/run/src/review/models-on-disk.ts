/** The language models that Hugging Face's libraries, Ollama and LM Studio have downloaded to this machine. */

import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { entriesBelow, languageModelSizeAt, modelNameOf, ollamaModelsIn } from '@murmuration/models';
import { cachedSnapshots, hubSettings } from '@murmuration/models/hub';
import { answerOf } from '@murmuration/system';

export interface ModelOnDisk {
  /** For display: `qwen3:0.6b`. */
  readonly name: string;
  /** The model, as `murmur train` takes it. */
  readonly path: string;
  readonly source: 'Hugging Face' | 'Ollama' | 'LM Studio';
  readonly weights: number;
  readonly vocabulary: number;
}

type Candidate = Pick<ModelOnDisk, 'name' | 'path'>;

/** Of each source. The header of a GGUF file, which contains its vocabulary, takes up to half a second. */
const listedMax = 50;
const examinedMax = 1_000;

/** Those of Ollama's installer for Linux, of the distributions' packages, and of the snap. */
const ollamaServiceFolders = [
  '/usr/share/ollama/.ollama/models',
  '/var/lib/ollama/.ollama/models',
  '/var/lib/ollama',
  '/var/snap/ollama/common/models',
];

const textOf = (path: string): string | undefined =>
  answerOf(() => (statSync(path).isFile() ? readFileSync(path, 'utf8').trim() : undefined));

const ggufsIn = (folder: string): readonly Candidate[] =>
  entriesBelow(folder, 1)
    .filter((path) => /\.gguf$/i.test(path))
    .map((path) => ({ name: modelNameOf(path), path }));

function ofHuggingFace(): readonly Candidate[] {
  return entriesBelow(hubSettings().cache, 1).flatMap((folder) => {
    const name = /^models--(.+)$/.exec(basename(folder))?.[1]?.replace('--', '/');
    const snapshots = name === undefined ? undefined : answerOf(() => cachedSnapshots(name));
    return snapshots?.flatMap((path) => [{ name: name as string, path }, ...ggufsIn(path)]) ?? [];
  });
}

function ofOllama(): readonly Candidate[] {
  const ofServices = process.platform === 'linux' ? ollamaServiceFolders : [];
  const folders = [process.env.OLLAMA_MODELS, join(homedir(), '.ollama', 'models'), ...ofServices];
  return folders.flatMap((folder) => (folder ? ollamaModelsIn(resolve(folder)) : []));
}

/** A pointer file moves LM Studio's home, and a setting its models, which are in `PUBLISHER/MODEL`. */
function ofLmStudio(): readonly Candidate[] {
  const usual = [join(homedir(), '.lmstudio'), join(homedir(), '.cache', 'lm-studio')];
  return [textOf(join(homedir(), '.lmstudio-home-pointer')) || [], usual]
    .flat()
    .flatMap((home): unknown[] => [
      answerOf(() => JSON.parse(textOf(join(home, 'settings.json')) ?? '').downloadsFolder),
      join(home, 'models'),
    ])
    .flatMap((folder) => (typeof folder === 'string' && folder ? entriesBelow(resolve(folder), 2) : []))
    .flatMap((path) => [{ name: basename(path), path }, ...ggufsIn(path)]);
}

const sources = [
  ['Hugging Face', ofHuggingFace],
  ['Ollama', ofOllama],
  ['LM Studio', ofLmStudio],
] as const;

/** The files of some embedding models and rerankers do not differ from those of a language model. */
const otherPurposes = /embed|rerank/i;

/**
 * The complete language models on this machine that can be fine-tuned, the smallest first. It reads only headers, uses no
 * network, and skips what it cannot read. A file with several names, or a name with several revisions, is listed once.
 */
export async function modelsOnDisk(): Promise<readonly ModelOnDisk[]> {
  const found: ModelOnDisk[] = [];
  for (const [source, candidatesOf] of sources) {
    const own: ModelOnDisk[] = [];
    for (const { name, path } of answerOf(candidatesOf)?.slice(0, examinedMax) ?? []) {
      if (own.length === listedMax) break;
      if (otherPurposes.test(name) || own.some((model) => model.path === path || model.name === name))
        continue;
      // Headers are read synchronously, so a server answers its requests between them.
      await new Promise((proceed) => setImmediate(proceed));
      const size = languageModelSizeAt(path);
      if (size) own.push({ name, path, source, ...size });
    }
    found.push(...own);
  }
  return found.sort((a, b) => a.weights - b.weights);
}
