/** Doc comments, including those on the members of a union, which TypeScript does not attach to anything. */
import { isTypeAliasDeclaration, isTypeReferenceNode, isUnionTypeNode, type Node } from 'typescript/ast';
import { type Checker, SymbolFlags } from 'typescript/sync';

/** The doc comment directly before a node or its `|`, as one line. Throws if there is none. */
export function descriptionOf(node: Node, subject: string): string {
  const { text, fileName } = node.getSourceFile();
  const before = text.slice(0, node.getStart()).trimEnd().replace(/\|$/, '').trimEnd();
  const comment = before.endsWith('*/') ? before.slice(before.lastIndexOf('/**') + 3, -2) : '';
  const description = comment.replace(/\s*\n\s*\*?\s*/g, ' ').trim();
  if (!description) throw new Error(`${subject} has no description. Add a doc comment in ${fileName}`);
  return description;
}

/** The members of a union as written, with aliases of other unions expanded. */
export function unionMembers(checker: Checker, node: Node): Node[] {
  if (isUnionTypeNode(node)) return node.types.flatMap((member) => unionMembers(checker, member));
  if (!isTypeReferenceNode(node) || node.typeArguments) return [node];
  const name = checker.getSymbolAtLocation(node.typeName);
  const symbol = name && name.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name;
  const declaration = symbol?.declarations[0]?.resolve();
  return declaration && isTypeAliasDeclaration(declaration)
    ? unionMembers(checker, declaration.type)
    : [node];
}
