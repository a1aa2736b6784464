/** Files and folders that lie among the data, but are none. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Reason } from '../errors.ts';

const names: readonly (readonly [name: RegExp, reason: string])[] = [
  [/^~\$|^\.~lock\./, 'editor lock file'],
  [/^\./, 'hidden'],
  [/~$|\.(bak|backup|old|orig|swp|tmp)$/i, 'backup or temporary file'],
  [/^(thumbs\.db|desktop\.ini|__MACOSX)$/i, 'system file'],
];

/** Why a file or folder of this name is skipped, if it is. */
export function passedOverReason(name: string): Reason | undefined {
  const [, reason] = names.find(([pattern]) => pattern.test(name)) ?? [];
  return reason === undefined ? undefined : { reason, code: 'hidden' };
}

const notProse: readonly (readonly [name: RegExp, kind: string])[] = [
  [/\.(svgz?|excalidraw(\.md|\.json)?|drawio(\.xml)?|tldr|canvas|dxf|eps)$/i, 'a drawing'],
  [/\.log([.-][\d-]+)?(\.gz|\.zst)?$|^nohup\.out$/i, 'a log'],
  [/\.(vcf|vcard)$/i, 'contacts'],
  [
    /\.(lock|lockfile|lock\.json|lock\.hcl)$|^(package-lock\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|go\.sum)$/i,
    'a lock file',
  ],
  [/[.-]min\.([cm]?js|css)$|\.([cm]?[jt]s|css)\.map$/i, 'minified code'],
];

/** Why a file of this name is skipped in a folder of text, if it is. */
export function notProseReason(name: string): Reason | undefined {
  const kind = notProse.find(([pattern]) => pattern.test(name))?.[1];
  return kind === undefined ? undefined : { reason: `not prose (${kind})`, code: 'not-prose' };
}

/** Such files do not decide what kind of folder theirs is. */
export const isAboutData = (name: string): boolean =>
  /^(readme|licen[cs]e)(\.(md|txt|rst))?$|\.dvc$/i.test(name);

const outputFolders: readonly (readonly [files: readonly string[], reason: string])[] = [
  [['ledger.sqlite', 'key'], "a peer's data directory"],
  [['model.safetensors', 'config.json'], 'a saved model'],
  [['model.safetensors.index.json', 'config.json'], 'a saved model'],
  [['adapter_model.safetensors', 'adapter_config.json'], 'a saved model'],
  [['model.gguf', 'Modelfile'], 'a saved model'],
];

/** Why a folder is skipped, if it has a peer's state or an export. One that the user names has depth 0, and is read. */
export function outputFolderReason(folder: string, depth: number): Reason | undefined {
  if (depth === 0) return undefined;
  const [, reason] =
    outputFolders.find(([files]) => files.every((name) => existsSync(join(folder, name)))) ?? [];
  return reason === undefined ? undefined : { reason };
}
