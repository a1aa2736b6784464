/** Types as Markdown, in the form that `JSON.stringify` gives their values. */
import { type Checker, SymbolFlags, type Type, TypeFlags } from 'typescript/sync';
import { code, linkTo } from './markdown.ts';
import { isOwn } from './sources.ts';

const isUndefined = ({ flags }: Type): boolean => (flags & TypeFlags.Undefined) !== 0;

const alternativesOf = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type]);

/** The values that the field `kind` of a type can have. */
export function kindsOf(checker: Checker, type: Type): string[] {
  const field = checker.getPropertyOfType(type, 'kind');
  const values = field ? alternativesOf(checker.getTypeOfSymbol(field) as Type) : [];
  return values.flatMap((value) => (value.isStringLiteralType() ? value.value : [])).sort();
}

export class JsonTypes {
  readonly #checker: Checker;
  /** The interfaces that were linked to. Their fields may link to more. */
  readonly linked: Map<string, Type> = new Map();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** The fields of an object, each with its type. */
  fields(type: Type, except?: string): string[] {
    return this.#checker.getPropertiesOfType(type).flatMap((field) => {
      const held = this.#checker.getTypeOfSymbol(field) as Type;
      if (field.name === except || isUndefined(held)) return [];
      const isOptional = field.flags & SymbolFlags.Optional || alternativesOf(held).some(isUndefined);
      return `${code(field.name + (isOptional ? '?' : ''))} ${this.#text(held)}`;
    });
  }

  #text(type: Type): string {
    if (type.isErrorType()) throw new Error('An event has a field without a type. Run `npm run types`.');
    if (type.isUnionType()) return this.#union(type.getTypes().filter((one) => !isUndefined(one)));
    if (type.isLiteralType()) return code(JSON.stringify(type.value));
    if (type.isIntrinsicType()) return type.intrinsicName;
    if (type.isTemplateLiteralType()) return 'string';
    const unbranded = type.isIntersectionType() && type.getTypes().find((part) => !part.isObjectType());
    if (unbranded) return this.#text(unbranded);
    const symbol = type.getSymbol();
    if (type.isTypeReference() && /^(Readonly)?Array$/.test(symbol?.name ?? ''))
      return `${this.#text(this.#checker.getTypeArguments(type)[0] as Type)}[]`;
    if (symbol && symbol.flags & SymbolFlags.Interface && isOwn(symbol)) {
      this.linked.set(symbol.name, type);
      return linkTo(symbol.name);
    }
    const [index] = this.#checker.getIndexInfosOfType(type);
    return index ? `map of ${this.#text(index.valueType)}` : `{${this.fields(type).join(', ')}}`;
  }

  #union(types: readonly Type[]): string {
    const isBoolean = types.filter((one) => one.isBooleanLiteralType()).length > 1;
    const texts = types.map((one) => (isBoolean && one.isBooleanLiteralType() ? 'boolean' : this.#text(one)));
    return [...new Set(texts)].sort().join('/');
  }
}
