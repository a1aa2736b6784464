/**
 * `npm run imports`: who may import what, which `tsc -b` alone cannot say because npm workspaces are hoisted.
 *
 *   source of a package   packages of smaller layers, by name; what its package.json declares, all of it and nothing
 *                         else; foreign runtimes only where they have their door. Pure packages use nothing of the
 *                         platform, and of other packages only types. Files import each other in no cycle, types
 *                         included; folders in none, types apart. Only its own folder writes what a `state.ts` keeps.
 *   tests of a package    any file of their own package, packages of smaller layers by name, and what `test/*.ts` has
 *                         for all tests; those of `datasets` also the sample files of `documents`
 *   scripts/ and test/    every package and each other
 *
 * So nothing that is shipped depends on a script, a benchmark or a test. Nobody imports a test file, or an inner
 * file of a foreign package: one that its `exports` do not name one by one. Any release may change those.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { workspacesOf } from './workspaces.ts';

interface Rule {
  readonly layer: number;
  /** Packages (or prefixes ending in /) that open the outside world and are allowed here. */
  readonly doors: readonly string[];
  /** Folders that use no door, neither directly nor through another folder. */
  readonly pureFolders?: readonly string[];
}

const pure: readonly string[] = [];

/** A package imports only from lower layers. */
const rules: Readonly<Record<string, Rule>> = {
  base: { layer: 0, doors: pure },
  system: {
    layer: 1,
    doors: ['node:crypto', 'node:fs', 'node:os', 'node:child_process', 'node:module', 'node:http'],
  },
  graph: { layer: 1, doors: pure },
  delta: { layer: 2, doors: pure },
  privacy: { layer: 1, doors: pure },
  tokenizer: { layer: 1, doors: ['node:fs'] },
  secure: { layer: 1, doors: ['node:crypto', 'node:buffer'] },
  protocol: { layer: 2, doors: pure },
  recipe: { layer: 2, doors: pure },
  budget: { layer: 2, doors: ['node:fs', 'node:crypto', 'node:zlib'] },
  trainer: { layer: 2, doors: ['node:child_process', 'node:net', 'node:fs', 'node:os'] },
  documents: {
    layer: 2,
    doors: [
      'node:fs',
      'node:zlib',
      'node:buffer',
      'node:child_process',
      'node:crypto',
      'node:os',
      'node:stream',
      'node:timers',
      'node:vm',
      'node:worker_threads',
    ],
  },
  store: { layer: 2, doors: ['node:sqlite', 'node:fs', 'node:crypto'] },
  models: { layer: 3, doors: ['node:fs', 'node:crypto', 'node:os', 'node:timers'] },
  datasets: {
    layer: 4,
    pureFolders: ['arrays', 'split', 'sampling'],
    doors: [
      'node:fs',
      'node:zlib',
      'node:buffer',
      'node:child_process',
      'node:crypto',
      'node:os',
      'node:stream',
      'node:timers',
      'node:vm',
    ],
  },
  training: {
    layer: 5,
    doors: ['onnxruntime-node', 'node:module', 'node:child_process', 'node:fs', 'node:os', 'node:crypto'],
  },
  engine: {
    layer: 6,
    doors: ['node:child_process', 'node:worker_threads', 'node:events', 'node:fs', 'node:os', 'node:crypto'],
  },
  network: {
    layer: 2,
    doors: [
      'libp2p',
      '@libp2p/',
      '@chainsafe/',
      '@multiformats/',
      'it-',
      'ws',
      'hyperdht',
      'sodium-native',
      'node:dns',
      'node:events',
      'node:stream',
      'node:crypto',
      'node:fs',
      'node:http',
      'node:https',
      'node:net',
      'node:os',
      'node:querystring',
      'node:tls',
    ],
  },
  session: { layer: 7, doors: pure },
  peer: { layer: 8, doors: ['node:async_hooks', 'node:os', 'node:perf_hooks'] },
  run: {
    layer: 9,
    doors: [
      'node:fs',
      'node:http',
      'node:crypto',
      'node:os',
      'node:v8',
      'node:child_process',
      '@multiformats/',
    ],
  },
  simulator: { layer: 8, doors: pure },
  page: { layer: 10, doors: ['node:fs', 'node:os', 'node:crypto', 'node:child_process'] },
  cli: {
    layer: 11,
    doors: [
      'node:child_process',
      'node:crypto',
      'node:fs',
      'node:http',
      'node:module',
      'node:os',
      'node:readline',
      'node:stream',
      'node:zlib',
    ],
  },
};

/** Foreign code that has one door; everything else declared in package.json is an ordinary library. */
const guarded = ['node:', 'onnxruntime-node', 'libp2p', '@libp2p/', '@chainsafe/', '@multiformats/', 'it-'];
/** Parts of the platform that are only names and paths, no door. */
const harmless = ['node:path', 'node:url', 'node:events', 'node:util'];
const platformGlobals =
  /\b(Date\.now|new Date|Math\.random|setTimeout|setInterval|setImmediate|fetch\(|process\.|performance\.)/;
const importPattern =
  /(?:^|\n)\s*(?:import|export)\s(type\s)?[^'";]*?from\s*'([^']+)'|(?:^|\n)\s*import\s*'([^']+)'|\bimport(?:\.meta\.resolve)?\(\s*'([^']+)'\s*\)/g;

const commentLines = /^\s*(\*|\/\/|\/\*).*$/gm;

/** Blanks each raw template without a substitution: it is data, even where it quotes code. */
const withoutRawText = (text: string): string =>
  text.replaceAll(/String\.raw`[^`]*`/g, (raw) => (raw.includes('${') ? raw : raw.replaceAll(/.+/g, '')));

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const problems: string[] = [];

/** A file, by its path from the root, and what it imports: names of packages, and paths from the root. */
interface Source {
  readonly file: string;
  readonly text: string;
  readonly names: readonly string[];
  readonly paths: readonly string[];
  /** Those of which it imports more than types. */
  readonly valueNames: readonly string[];
  readonly valuePaths: readonly string[];
}

const toPath = (path: string): string => relative(root, path).replaceAll('\\', '/');

function readSources(folder: string): Source[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(tsx?|mjs)$/.test(entry.name))
    .map(({ parentPath, name }) => {
      const text = readFileSync(join(parentPath, name), 'utf8');
      const code = text.replaceAll(commentLines, '');
      const imports = [...code.matchAll(importPattern)].map(([, type, ...specifiers]) => ({
        specifier: specifiers.find((specifier) => specifier !== undefined) as string,
        isType: type !== undefined,
      }));
      const toFiles = imports.filter(({ specifier }) => specifier.startsWith('.'));
      const pathOf = ({ specifier }: { readonly specifier: string }): string =>
        toPath(join(parentPath, specifier));
      return {
        file: toPath(join(parentPath, name)),
        text,
        names: imports.map(({ specifier }) => specifier).filter((specifier) => !specifier.startsWith('.')),
        valueNames: imports.filter(({ isType }) => !isType).map(({ specifier }) => specifier),
        paths: toFiles.map(pathOf),
        valuePaths: toFiles.filter(({ isType }) => !isType).map(pathOf),
      };
    });
}

const packageOf = (specifier: string): string =>
  specifier.startsWith('node:')
    ? (specifier.split('/')[0] as string)
    : specifier
        .split('/')
        .slice(0, specifier.startsWith('@') ? 2 : 1)
        .join('/');

const matches = (specifier: string, doors: readonly string[]): boolean =>
  doors.some((door) => packageOf(specifier) === door || (/[/:-]$/.test(door) && specifier.startsWith(door)));

interface Manifest {
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly exports?: string | Readonly<Record<string, unknown>>;
}

const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')) as Manifest;

/** What tests and scripts may import by name beside our own packages. */
const toolsOf = (...manifests: readonly Manifest[]): ReadonlySet<string> =>
  new Set(
    manifests.flatMap(({ name, dependencies, devDependencies }) => [
      name,
      ...Object.keys({ ...dependencies, ...devDependencies }),
    ]),
  );

const own = '@murmuration/';

/** Why one package may not import another one of ours. */
function problemOfLayers(name: string, target: string, isAllowed: (target: Rule) => boolean): string[] {
  const rule = rules[target];
  if (!rule) return [`${own}${target} is not in the table of layers`];
  return isAllowed(rule)
    ? []
    : [
        `${name} (layer ${rules[name]?.layer}) imports ${target} (layer ${rule.layer}); expected a smaller layer`,
      ];
}

function problemsOfName(name: string, rule: Rule, specifier: string, isValue: boolean): string[] {
  if (specifier.startsWith(own)) {
    const target = packageOf(specifier).slice(own.length);
    const isImpure = isValue && rule.doors === pure && rules[target] && rules[target].doors !== pure;
    return [
      ...problemOfLayers(name, target, ({ layer }) => layer < rule.layer),
      ...(isImpure ? [`${name} is pure and imports ${target}, which is not`] : []),
    ];
  }
  if (matches(specifier, harmless))
    return rule.doors === pure ? [`${name} is pure and imports ${specifier}`] : [];
  return matches(specifier, guarded) && !matches(specifier, rule.doors)
    ? [`${name} imports ${specifier}, which is not among its doors [${rule.doors.join(', ')}]`]
    : [];
}

function checkSource(name: string, rule: Rule, sources: readonly Source[]): void {
  const declared = Object.keys(readManifest(`packages/${name}`).dependencies ?? {});
  for (const { file, text, names, valueNames, paths, valuePaths } of sources) {
    const complain = (problem: string): unknown => problems.push(`${file}: ${problem}`);
    for (const specifier of names) {
      for (const problem of problemsOfName(name, rule, specifier, valueNames.includes(specifier)))
        complain(problem);
      if (!specifier.startsWith('node:') && !declared.includes(packageOf(specifier)))
        complain(`${packageOf(specifier)} is not declared in ${name}'s package.json`);
    }
    for (const path of paths)
      if (!path.startsWith(`packages/${name}/src/`)) complain(`expected files of its own src, got ${path}`);
    const isInPureFolder = (path: string): boolean => rule.pureFolders?.includes(roomOf(path) ?? '') ?? false;
    if (isInPureFolder(file))
      for (const used of [
        ...valueNames.filter((specifier) => matches(specifier, guarded) || specifier === `${own}system`),
        ...valuePaths.filter((path) => roomOf(path) !== undefined && !isInPureFolder(path)),
      ])
        complain(`its folder is pure and imports ${used}`);
    if (rule.doors === pure || isInPureFolder(file))
      withoutRawText(text)
        .split('\n')
        .forEach((line, index) => {
          if (platformGlobals.test(line.replace(commentLines, '')))
            problems.push(`${file}:${index + 1}: ${name} is pure: ${line.trim()}`);
        });
  }
  const used = new Set(sources.flatMap(({ names }) => names.map(packageOf)));
  for (const dependency of declared)
    if (!used.has(dependency))
      problems.push(`packages/${name}/package.json declares ${dependency}, which no source imports`);
}

/** Like `src` itself, these both use their subfolders and hold what those share. */
const roots = ['onnx', 'autodiff', 'parameters', 'machine', 'evaluator', 'endpoint'];

/** The folder below a package's `src` that a file lies in; `undefined`: in none. */
function roomOf(path: string): string | undefined {
  const room = /^packages\/[^/]+\/src\/(.+)\//.exec(path)?.[1];
  return roots.includes(room ?? '') ? undefined : room;
}

/** The first cycle of a directed graph, with its first node again at the end. */
function findCycle(edges: ReadonlyMap<string, Iterable<string>>): readonly string[] | undefined {
  const finished = new Set<string>();
  const visit = (node: string, path: readonly string[]): readonly string[] | undefined => {
    if (path.includes(node)) return [...path.slice(path.indexOf(node)), node];
    if (finished.has(node)) return undefined;
    for (const next of edges.get(node) ?? []) {
      const cycle = visit(next, [...path, node]);
      if (cycle) return cycle;
    }
    finished.add(node);
    return undefined;
  };
  for (const node of edges.keys()) {
    const cycle = visit(node, []);
    if (cycle) return cycle;
  }
  return undefined;
}

/** Type-only and dynamic imports count, too. */
function checkFileCycles(sources: readonly Source[]): void {
  const cycle = findCycle(new Map(sources.map(({ file, paths }) => [file, paths])));
  if (cycle)
    problems.push(
      `an import cycle, ${cycle.join(' → ')}; move the shared declaration into the file that the others build on`,
    );
}

function checkFolderCycles(name: string, sources: readonly Source[]): void {
  /** From folder to folder, with one file that imports so. */
  const importers = new Map<string, Map<string, string>>();
  for (const { file, valuePaths } of sources)
    for (const path of valuePaths) {
      const [from, to] = [roomOf(file), roomOf(path)];
      if (from === undefined || to === undefined || from === to) continue;
      importers.set(from, (importers.get(from) ?? new Map()).set(to, file));
    }
  const cycle = findCycle(new Map([...importers].map(([from, targets]) => [from, [...targets.keys()]])));
  if (!cycle) return;
  const files = cycle.slice(1).map((to, index) => importers.get(cycle[index] as string)?.get(to));
  problems.push(`packages/${name}/src: a cycle of folders, ${cycle.join(' → ')}, by ${files.join(', ')}`);
}

const ownersPattern = /import \{[^}]*\bowned\b[^}]*\} from '(\.\.?\/[^']+)'/g;

/** A `state.ts` lends what it keeps to its own folder, by `writable`; all others see it read-only. */
function checkOwners(sources: readonly Source[]): void {
  for (const { file, text } of sources)
    for (const [, from] of text.matchAll(ownersPattern))
      if (from !== './state.ts') problems.push(`${file}: writes what belongs to the folder of ${from}`);
}

/** `name` is that of the package whose tests these are; without one they are scripts or tests of all. */
function checkTools(sources: readonly Source[], tools: ReadonlySet<string>, name?: string): void {
  const isOwnOrShared = (path: string): boolean =>
    path.startsWith(`packages/${name}/`) ||
    /^test\/[^/]+\.ts$/.test(path) ||
    (name === 'datasets' && path.startsWith('packages/documents/'));
  for (const { file, names, paths } of sources) {
    const complain = (problem: string): unknown => problems.push(`${file}: ${problem}`);
    for (const specifier of names) {
      const target = packageOf(specifier);
      if (target.startsWith(own)) {
        const short = target.slice(own.length);
        const layer = rules[name ?? '']?.layer ?? Number.POSITIVE_INFINITY;
        if (short !== name)
          for (const problem of problemOfLayers(name ?? file, short, (rule) => rule.layer < layer))
            complain(problem);
      } else if (!target.startsWith('node:') && !tools.has(target))
        complain(`${target} is declared in no package.json that it can see`);
    }
    for (const path of paths) {
      if (/\.test\.ts$/.test(path))
        complain(`imports the test ${path}; put what both need into a file of its own`);
      if (name !== undefined && !isOwnOrShared(path))
        complain(`expected files of its own package, or those of test/ for all tests; got ${path}`);
    }
  }
}

/** Each with the reason why the package's public interface does not do. They are bundled, so users get the tested ones. */
const innerFilesAllowed = [
  // uPlot documents this path for its style sheet.
  'uplot/dist/uPlot.min.css',
  // Only to find the folder `cmaps`, which pdf.js documents. The package has no `exports`.
  'pdfjs-dist/package.json',
  // The public class hides the port that the router granted and the router's name, and unmaps ports when it is closed.
  '@silentbot1/nat-api/lib/pmp/index.js',
  '@silentbot1/nat-api/lib/upnp/index.js',
];

function checkInnerFiles(sources: readonly Source[]): void {
  for (const { file, names, paths } of sources) {
    const inner = names.filter((specifier) => {
      const name = packageOf(specifier);
      if (specifier === name || !existsSync(join(root, 'node_modules', name))) return false;
      const { exports = {} } = readManifest(`node_modules/${name}`);
      return !Object.keys(exports).includes(`.${specifier.slice(name.length)}`);
    });
    for (const specifier of [...inner, ...paths.filter((path) => /(^|\/)node_modules\//.test(path))])
      if (!innerFilesAllowed.includes(specifier))
        problems.push(`${file}: ${specifier} is an inner file of another package; import what that exports`);
  }
}

const house = readManifest('.');
for (const folder of workspacesOf(root)) {
  const name = folder.slice('packages/'.length);
  const rule = rules[name];
  if (!rule) {
    problems.push(`packages/${name}: not in the table of layers`);
    continue;
  }
  const sources = readSources(`packages/${name}/src`);
  checkSource(name, rule, sources);
  checkFileCycles(sources);
  checkFolderCycles(name, sources);
  checkOwners(sources);
  const tests = readSources(`packages/${name}/test`);
  checkTools(tests, toolsOf(house, readManifest(`packages/${name}`)), name);
  checkInnerFiles([...sources, ...tests]);
}
const tools = ['scripts', 'test'].flatMap(readSources);
checkTools(tools, toolsOf(house));
const browser = readSources('packages/page/browser');
checkFileCycles(browser);
checkInnerFiles([...tools, ...browser]);

if (problems.length > 0) {
  console.error(problems.join('\n'));
  console.error(`${problems.length} import rules broken`);
  process.exit(1);
}
console.log('import rules hold');
