import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The folders of the repository's packages, relative to `root` and with forward slashes. */
export function workspacesOf(root: string): string[] {
  const { workspaces } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly workspaces: readonly string[];
  };
  return globSync(
    workspaces.map((pattern) => `${pattern}/package.json`),
    { cwd: root },
  )
    .map((manifest) => dirname(manifest).replaceAll('\\', '/'))
    .sort();
}
