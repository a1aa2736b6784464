/** The code that a command can run. */
import { isIdentifier, type Node, type SourceFile, SyntaxKind } from 'typescript/ast';
import type { Checker } from 'typescript/sync';
import { descendants } from './sources.ts';

const functionKinds = [SyntaxKind.FunctionDeclaration, SyntaxKind.ArrowFunction, SyntaxKind.ClassDeclaration];
const packageOf = (path: string): string | undefined => /\/packages\/([^/]+)\/src\//.exec(path)?.[1];

/** Returns the nodes of all functions that a node refers to, directly or not, within the packages of these files. */
export function createReach(checker: Checker, files: readonly SourceFile[]): (start: Node) => Node[] {
  const packages = new Set(files.map(({ path }) => packageOf(path)));
  const known = new Map<Node, readonly Node[]>();
  function referredBy(node: Node): readonly Node[] {
    const names = descendants(node).filter(isIdentifier);
    const functions = [...new Set(names.length > 0 ? checker.getTypeAtLocation(names) : [])]
      .flatMap((type) => (type?.isObjectType() ? (type.getSymbol()?.declarations ?? []) : []))
      .filter(({ kind, path }) => functionKinds.includes(kind) && packages.has(packageOf(path)));
    return functions.flatMap((handle) => handle.resolve() ?? []);
  }
  return (start) => {
    const reached = new Set([start]);
    for (const node of reached) {
      if (!known.has(node)) known.set(node, referredBy(node));
      for (const next of known.get(node) ?? []) reached.add(next);
    }
    return [...new Set([...reached].flatMap(descendants))];
  };
}
