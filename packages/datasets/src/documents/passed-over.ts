/** Files and folders that lie among the data, but are none. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const names: readonly (readonly [name: RegExp, reason: string])[] = [
  [/^~\$|^\.~lock\./, 'editor lock file'],
  [/^\./, 'hidden'],
  [/~$|\.(bak|backup|old|orig|swp|tmp)$/i, 'backup or temporary file'],
  [/^(thumbs\.db|desktop\.ini|__MACOSX)$/i, 'system file'],
];

/** Why a file or folder of this name is skipped, if it is. */
export const passedOverReason = (name: string): string | undefined =>
  names.find(([pattern]) => pattern.test(name))?.[1];

const outputFolders: readonly (readonly [files: readonly string[], reason: string])[] = [
  [['ledger.sqlite', 'key'], "a peer's data directory"],
  [['model.safetensors', 'config.json'], 'a saved model'],
  [['model.safetensors.index.json', 'config.json'], 'a saved model'],
  [['adapter_model.safetensors', 'adapter_config.json'], 'a saved model'],
  [['model.gguf', 'Modelfile'], 'a saved model'],
];

/** Why a folder is skipped, if it has a peer's state or an export. One that the user names has depth 0, and is read. */
export const outputFolderReason = (folder: string, depth: number): string | undefined =>
  depth === 0
    ? undefined
    : outputFolders.find(([files]) => files.every((name) => existsSync(join(folder, name))))?.[1];
