/** The workspace's source files in TypeScript's type checker. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isTypeAliasDeclaration, type Node, type SourceFile } from 'typescript/ast';
import { serverFS } from 'typescript/fs';
import { API, type Checker, type Symbol as Declared, type Type } from 'typescript/sync';
import { workspacesOf } from '../workspaces.ts';

export interface Sources {
  readonly checker: Checker;
  /** By import specifier, of the workspace's packages and of the published one. */
  readonly entryPoints: ReadonlyMap<string, string>;
  /** The names of types that are inferred from a schema, which the checker forgets. */
  readonly inferred: ReadonlyMap<Type, Declared>;
  file(path: string): SourceFile;
  /** The packages' files whose text matches. */
  filesWith(pattern: RegExp): readonly SourceFile[];
  close(): void;
}

interface Manifest {
  readonly name: string;
  /** An internal package: its exports may change, and are not recorded. */
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
}

const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** The published package has the declarations of a workspace package in `dist/types/<package>`. */
function entryPointsOf(folder: string): (readonly [string, string])[] {
  const { name, exports = {} } = readManifest(folder);
  return Object.entries(exports).flatMap(([path, target]) => {
    if (typeof target === 'string' || path.endsWith('/internal')) return [];
    const source =
      target['murmuration-source'] ??
      target.types?.replace(/^\.\/dist\/types\/([^/]+)\/(.+)\.d\.ts$/, 'packages/$1/src/$2.ts');
    if (source === undefined) throw new Error(`${name}: the entry point ${path} has no source and no types`);
    return [[name + path.slice(1), join(folder, source)] as const];
  });
}

const inference = /= z\.(infer|input|output)</;

const isOwnPath = (path: string): boolean =>
  !path.includes('/node_modules/') && /\/packages\/(compat\/)?[^/]+\/src\//.test(path);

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
  const configFile = join(root, 'tsconfig.surface.json').replaceAll('\\', '/');
  const config = JSON.stringify({
    extends: './tsconfig.base.json',
    compilerOptions: { composite: false, noEmit: true },
    include: ['packages/*/src/**/*.ts', 'packages/compat/*/src/**/*.ts'],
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
  const packages = workspacesOf(root).map((folder) => join(root, folder));
  const { checker, parsedCommandLine } = project;
  const filesWith = (pattern: RegExp): SourceFile[] =>
    parsedCommandLine.fileNames.filter((path) => pattern.test(readFileSync(path, 'utf8'))).map(file);
  const findInferred = (): ReadonlyMap<Type, Declared> =>
    new Map(
      filesWith(inference)
        .flatMap(({ statements }) => statements.filter(isTypeAliasDeclaration))
        .filter((alias) => inference.test(alias.getText()))
        .map(({ name }) => checker.getSymbolAtLocation(name) as Declared)
        .sort((a, b) => (a.name < b.name ? 1 : -1))
        .map((symbol) => [checker.getDeclaredTypeOfSymbol(symbol), symbol]),
    );
  let inferred: ReadonlyMap<Type, Declared> | undefined;
  return {
    checker,
    get inferred() {
      inferred ??= findInferred();
      return inferred;
    },
    entryPoints: new Map(
      [root, ...packages.filter((folder) => !readManifest(folder).private)].flatMap(entryPointsOf),
    ),
    file,
    filesWith,
    close: () => api.close(),
  };
}
