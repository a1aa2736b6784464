/** The workspace's source files in TypeScript's type checker. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Node, SourceFile } from 'typescript/ast';
import { serverFS } from 'typescript/fs';
import { API, type Checker, type Symbol as Declared } from 'typescript/sync';

export interface Sources {
  readonly checker: Checker;
  file(path: string): SourceFile;
  /** The packages' files whose text matches. */
  filesWith(pattern: RegExp): readonly SourceFile[];
  close(): void;
}

const isOwnPath = (path: string): boolean =>
  !path.includes('/node_modules/') && /\/packages\/[^/]+\/src\//.test(path);

export const isOwn = ({ declarations }: Declared): boolean =>
  declarations.some(({ path }) => isOwnPath(path));

export function descendants(node: Node): Node[] {
  const found: Node[] = [];
  const visit = (one: Node): void => {
    found.push(one);
    one.forEachChild(visit);
  };
  visit(node);
  return found;
}

export function openSources(root: string): Sources {
  const configFile = join(root, 'tsconfig.reference.json').replaceAll('\\', '/');
  const config = JSON.stringify({
    extends: './tsconfig.base.json',
    compilerOptions: { composite: false, noEmit: true },
    include: ['packages/*/src/**/*.ts'],
  });
  const api = new API({
    cwd: root,
    fs: {
      fileExists: (path) => path === configFile || serverFS.useOS,
      readFile: (path) => (path === configFile ? config : serverFS.useOS),
      directoryExists: serverFS.useOS,
      getAccessibleEntries: serverFS.useOS,
      realpath: serverFS.useOS,
      stat: serverFS.useOS,
      writeFile: serverFS.error,
      removeFile: serverFS.error,
    },
  });
  const project = api.createSnapshot({ openProjects: [configFile] }).getConfiguredProject(configFile);
  if (!project) throw new Error(`TypeScript did not open the sources in ${root}`);
  const file = (path: string): SourceFile => {
    const found = project.program.getSourceFile(path);
    if (!found) throw new Error(`${path} is not among the packages' sources`);
    return found;
  };
  const { checker, parsedCommandLine } = project;
  const filesWith = (pattern: RegExp): SourceFile[] =>
    parsedCommandLine.fileNames.filter((path) => pattern.test(readFileSync(path, 'utf8'))).map(file);
  return { checker, file, filesWith, close: () => api.close() };
}
