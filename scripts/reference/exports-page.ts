/** docs/reference/exports.md, from the declarations and doc comments of what the npm package exports. */
import { basename, join } from 'node:path';
import {
  isArrowFunction,
  isClassDeclaration,
  isFunctionDeclaration,
  isInterfaceDeclaration,
  isMethodSignatureDeclaration,
  isPropertySignatureDeclaration,
  isVariableDeclaration,
  type Node,
} from 'typescript/ast';
import { type Checker, type Symbol as Declared, SymbolFlags, type Type } from 'typescript/sync';
import { type Setting, settingTable } from '../../packages/run/src/create/setting-table.ts';
import { publicIndexOf } from '../libraries.ts';
import { code, linkTo, list, plain } from './markdown.ts';
import type { Sources } from './sources.ts';

const introduction = `# Library exports

Every value and type of the npm package. [The library's page](library.md) has examples. Each module begins with its
everyday exports; its other values and its types follow in alphabetical order. \`readonly\` is omitted before members. The settings of
\`TrainRequest\` have the help text of their flags: pass values as their types show. Defaults named there are those of
\`murmur init\`, where \`train\` may choose others.`;

const everyday: Readonly<Record<string, string>> = {
  'murmuration-peer/run':
    'train join planTraining planJoin openChat predict evaluate saveModel exportModel statusOf invite amend verify ' +
    'TrainOptions TrainRequest PeerRequest TrainingJob Job ChatOptions Chat',
  'murmuration-peer/peer': 'createPeer Peer PeerInit PeerConfigInput PeerComponents PeerStatus',
  'murmuration-peer/network': 'createNetwork Network NetworkInit NetworkComponents',
};

/** TypeScript's `TypeFormatFlags`: no truncation, aliases of other files by name, and single quotes. */
const typeFormat = 1 | (1 << 14) | (1 << 28);

/** A longer type of a constant only repeats its text. */
const constantLengthMax = 200;

const comments = /\/\/[^\n]*|\/\*.*?\*\//gs;

const targetOf = (checker: Checker, symbol: Declared): Declared =>
  symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

const nodeOf = (symbol: Declared): Node | undefined => symbol.declarations[0]?.resolve();

const typeText = (checker: Checker, symbol: Declared): string =>
  checker.typeToString(checker.getTypeOfSymbol(symbol) as Type, undefined, typeFormat);

const withoutReadonly = (text: string): string => text.replace(/readonly (?=\w+\??:)/g, '');

function constantType(checker: Checker, symbol: Declared): string {
  const text = typeText(checker, symbol);
  if (text.length <= constantLengthMax) return text;
  const type = checker.getTypeOfSymbol(symbol) as Type;
  if (!type.isObjectType()) return checker.typeToString(checker.getBaseTypeOfLiteralType(type) as Type);
  return `{ ${checker
    .getPropertiesOfType(type)
    .map(({ name }) => `${name}: …`)
    .join('; ')} }`;
}

function memberLines(checker: Checker, member: Declared): string {
  const node = nodeOf(member);
  const isWritten = node && (isPropertySignatureDeclaration(node) || isMethodSignatureDeclaration(node));
  const mark = member.flags & SymbolFlags.Optional ? '?' : '';
  const text = isWritten
    ? node.getText().replace(/^((?:readonly )?\w+)\??/, `$1${mark}`)
    : `${member.name}${mark}: ${typeText(checker, member)}`;
  const settings: Readonly<Record<string, Setting>> = settingTable;
  const comment = member.declarations[0]?.path.endsWith('/setting-table.ts')
    ? settings[member.name]?.help
    : member.getDocumentationComment(checker);
  const lines = comment ? comment.split('\n').map((line) => `  // ${line}`.trimEnd()) : [];
  return [
    ...lines,
    `  ${text.replace(mark && !text.includes('(') ? /( \| undefined)?;?$/ : /;?$/, ';')}`,
  ].join('\n');
}

/** As written, without bodies. Members of a schema, or of a base that has no entry, are spelled out. */
function signatureOf(checker: Checker, name: string, symbol: Declared, names: ReadonlySet<string>): string {
  const node = nodeOf(symbol) as Node;
  const value = isVariableDeclaration(node) ? node.initializer : node;
  if (value && (isFunctionDeclaration(value) || isArrowFunction(value)) && value.type) {
    const head = (one: typeof value): string =>
      one
        .getSourceFile()
        .text.slice(one.getStart(), one.type?.end)
        .replace(/^[^<(]*/, `function ${name}`);
    const overloads = symbol.declarations.slice(0, -1).map((one) => one.resolve() as typeof value);
    return (overloads.length > 0 ? overloads : [value]).map(head).join('\n');
  }
  if (isVariableDeclaration(node))
    return `const ${name}: ${node.type?.getText() ?? constantType(checker, symbol)}`;
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  if (!isInterfaceDeclaration(node) && !isClassDeclaration(node)) {
    if (!/\btypeof\b/.test(node.getText())) return node.getText().replace(/^export type \w+/, `type ${name}`);
    if (!type.isObjectType())
      return `type ${name} = ${checker.typeToString(type, undefined, typeFormat | (1 << 23))}`;
  }
  const declaration = isInterfaceDeclaration(node) || isClassDeclaration(node) ? node : undefined;
  const bases = (declaration?.heritageClauses?.[0]?.types ?? []).filter((base) =>
    names.has(base.getText().replace(/<.*/s, '')),
  );
  const inherited = bases
    .flatMap((base) => checker.getPropertiesOfType(checker.getTypeAtLocation(base) as Type))
    .map(nodeOf);
  const members = checker
    .getPropertiesOfType(type)
    .filter((member) => !member.name.includes('#') && !inherited.includes(nodeOf(member)))
    .map((member) => memberLines(checker, member));
  const constructors = (isClassDeclaration(node) ? [...node.members] : []).flatMap((member) => {
    const head = /^(constructor|static)\b.*?(?= \{$)/ms.exec(member.getText());
    return head?.index === 0 ? [`  ${head[0]};`] : [];
  });
  const parameters = declaration?.typeParameters?.map((one) => one.getText()).join(', ');
  const head = `${isClassDeclaration(node) ? 'class' : 'interface'} ${name}${parameters ? `<${parameters}>` : ''}`;
  const heritage = bases.length > 0 ? ` extends ${bases.map((base) => base.getText()).join(', ')}` : '';
  return [`${head}${heritage} {`, ...constructors, ...members, '}'].join('\n');
}

function exportsOf({ checker, file }: Sources, module: string): [string, Declared][] {
  const index = file(join(import.meta.dirname, '../../packages', basename(module), 'src/index.ts'));
  const publicEnd = publicIndexOf(basename(module)).length;
  const all = new Map(
    checker
      .getExportsOfModule(checker.getSymbolAtLocation(index) as Declared)
      .filter((one) => (nodeOf(one) as Node).end <= publicEnd)
      .map((one) => [one.name, targetOf(checker, one)]),
  );
  const first = everyday[module]?.split(' ') ?? [];
  const rank = ([name, { flags }]: [string, Declared]): number =>
    first.includes(name) ? first.indexOf(name) : first.length + (flags & SymbolFlags.Value ? 0 : 1);
  return [...all].sort((a, b) => rank(a) - rank(b) || a[0].localeCompare(b[0], 'en'));
}

export function exportsPage(sources: Sources): string[] {
  const { checker } = sources;
  const modules = Object.keys(everyday).map((module) => [module, exportsOf(sources, module)] as const);
  const names = new Set(['Error', ...modules.flatMap(([, all]) => all.map(([name]) => name))]);
  const contents = Object.entries(everyday).map(
    ([module, first]) =>
      `${linkTo(code(module))}: ${first
        .split(' ')
        .map((name) => linkTo(code(name)))
        .join(', ')}`,
  );
  const entries = new Map(modules.flatMap(([, all]) => all.map(([name, symbol]) => [symbol, name])));
  const signatures = new Map(
    [...entries].map(([symbol, name]) => [symbol, signatureOf(checker, name, symbol, names)]),
  );
  /** A type without a comment, such as the options of a function, is described by its users. Types can share a name. */
  const usersOf = (name: string, symbol: Declared): string => {
    const users = [...entries].filter(([user]) => {
      const words = signatures.get(user)?.replace(comments, '').split(/\W/);
      if (user === symbol || !words?.includes(name)) return false;
      return (
        targetOf(checker, checker.resolveName(name, SymbolFlags.Type, nodeOf(user)) ?? symbol) === symbol
      );
    });
    if (users.length === 0) throw new Error(`The export ${name} has no description. Add a doc comment.`);
    return `Used by ${users.map(([, user]) => code(user)).join(', ')}.`;
  };
  const entry = ([name, symbol]: [string, Declared]): string[] => [
    `### ${code(name)}`,
    plain(symbol.getDocumentationComment(checker)) || usersOf(name, symbol),
    ...symbol
      .getJsDocTags(checker)
      .filter((tag) => tag.name !== 'example')
      .map((tag) => `*${tag.name}*: ${plain(tag.text ?? '')}`),
    `\`\`\`ts sketch\n${withoutReadonly(signatures.get(symbol) ?? '')}\n\`\`\``,
  ];
  return [
    introduction,
    list(contents),
    ...modules.flatMap(([module, all]) => [`## ${code(module)}`, ...all.flatMap(entry)]),
  ];
}
