/**
 * What each command can print as JSON. Real runs would miss rare events and optional keys, so this follows the
 * calls from each `.action(…)`, and takes the type of every value that is printed through `JSON.stringify`.
 */
import {
  type CallExpression,
  isArrowFunction,
  isCallExpression,
  isConditionalExpression,
  isIdentifier,
  isObjectLiteralExpression,
  isParameterDeclaration,
  isParenthesizedExpression,
  isPropertyAccessExpression,
  isPropertyAssignment,
  isStringLiteral,
  isTemplateExpression,
  isTemplateSpan,
  isVariableDeclaration,
  type Node,
} from 'typescript/ast';
import { type Checker, SignatureKind, type Type, TypeFlags } from 'typescript/sync';
import { createReach } from './reach.ts';
import { descendants, type Sources } from './sources.ts';

const calls = (nodes: readonly Node[], callee: RegExp): CallExpression[] =>
  nodes
    .filter(isCallExpression)
    .filter(({ expression }) => isPropertyAccessExpression(expression) && callee.test(expression.getText()));

/**
 * The words of the command that an expression builds: `model.command('show')` is `model show`, as is a helper's `add('show')`.
 * A parameter other than `program` is the group that it is named after.
 */
function commandOf(checker: Checker, builder: Node): string[] {
  if (isIdentifier(builder)) {
    const declaration = checker.getSymbolAtLocation(builder)?.valueDeclaration?.resolve();
    if (declaration && isParameterDeclaration(declaration))
      return builder.text === 'program' ? [] : [builder.text];
    const value = declaration && isVariableDeclaration(declaration) ? declaration.initializer : undefined;
    return value ? commandOf(checker, value) : [];
  }
  if (!isCallExpression(builder)) return [];
  const { expression } = builder;
  const [first] = builder.arguments;
  if (!isPropertyAccessExpression(expression)) {
    if (!first || !isStringLiteral(first)) return first ? commandOf(checker, first) : [];
    const maker = checker.getResolvedSignature(builder)?.declaration?.resolve();
    const [made] = calls(maker ? descendants(maker) : [], /\.command$/);
    return made ? [...commandOf(checker, made), first.text] : [];
  }
  const word = expression.name.text === 'command' && first && isStringLiteral(first) ? [first.text] : [];
  return [...commandOf(checker, expression.expression), ...word];
}

/** Whether a text is printed or returned, and not sent or written to a file. */
function isPrinted({ parent }: Node): boolean {
  if (
    [isConditionalExpression, isParenthesizedExpression, isTemplateSpan, isTemplateExpression].some((is) =>
      is(parent),
    )
  )
    return isPrinted(parent);
  if (isCallExpression(parent)) return /^console\.log$|stdout\.write$/.test(parent.expression.getText());
  return isArrowFunction(parent);
}

interface Printed {
  readonly value: Node;
  readonly type: Type;
  /** Of `{ kind: 'link', … }`, whose type only has `string` there. */
  readonly kind?: string | undefined;
}

function kindOf(value: Node): string | undefined {
  const members = isObjectLiteralExpression(value) ? value.properties.filter(isPropertyAssignment) : [];
  const kind = members.find(({ name }) => name.getText() === 'kind')?.initializer;
  return kind && isStringLiteral(kind) ? kind.text : undefined;
}

/** The types of a value. For the `unknown` parameter of a function that only prints, those of what it is given. */
function typesOf(checker: Checker, value: Node, reached: readonly Node[]): Printed[] {
  const type = checker.getTypeAtLocation(value) as Type;
  if (!(type.flags & (TypeFlags.Unknown | TypeFlags.NonPrimitive)))
    return [{ value, type, kind: kindOf(value) }];
  const parameter = checker.getSymbolAtLocation(value)?.valueDeclaration?.resolve();
  if (!parameter || !isParameterDeclaration(parameter)) return [{ value, type }];
  const printer = parameter.parent;
  const { name } = (isArrowFunction(printer) ? printer.parent : printer) as Node & { readonly name: Node };
  const uses = reached.filter(isIdentifier).filter((use) => use !== name && use.text === name.getText());
  return uses.flatMap((use) => {
    const { parent } = use;
    if (isCallExpression(parent) && parent.expression === use)
      return typesOf(checker, parent.arguments[0] as Node, reached);
    const callback = checker.getNonNullableType(checker.getContextualType(use) ?? type) as Type;
    return checker
      .getSignaturesOfType(callback, SignatureKind.Call)
      .map((signature) => ({ value, type: checker.getParameterType(signature, 0) as Type }));
  });
}

/** The values that these commands can print as JSON. */
export function printedBy({ checker, filesWith }: Sources, commands: readonly string[]): Printed[] {
  const files = filesWith(/\.action\(|^(?!\s*\*).*(console\.log|stdout\.write)\(/m);
  const reach = createReach(checker, files);
  return calls(files.flatMap(descendants), /\.action$/)
    .filter((action) => commands.includes(['murmur', ...commandOf(checker, action)].join(' ')))
    .map((action) => reach(action.arguments[0] as Node))
    .flatMap((reached) =>
      calls(reached, /^JSON\.stringify$/)
        .filter(isPrinted)
        .flatMap((call) => typesOf(checker, call.arguments[0] as Node, reached)),
    );
}
