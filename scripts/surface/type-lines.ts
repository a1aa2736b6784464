/**
 * Types as lines `path: type`, one for each member, optional parameter and literal of a union. So whatever keeps old programs
 * working only adds lines. What does not changes a line: a function's line has its required parameters, and a type that
 * programs pass in has a line with its required members.
 */
import { type ParameterDeclaration, type PropertyDeclaration, SyntaxKind } from 'typescript/ast';
import {
  type Checker,
  type Symbol as Declared,
  ElementFlags,
  ModifierFlags,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type TupleType,
  type Type,
  TypeFlags,
} from 'typescript/sync';
import { isOwn, type Sources } from './sources.ts';

interface Place {
  readonly path: string;
  /** Whether programs supply the value. */
  readonly isInput: boolean;
  /** The unnamed types on the way here. */
  readonly within: readonly Type[];
}

const below = (place: Place, step: string): Place => ({ ...place, path: place.path + step });
const isOptional = ({ flags }: Declared): boolean => (flags & SymbolFlags.Optional) !== 0;
const isUndefined = ({ flags }: Type): boolean => (flags & TypeFlags.Undefined) !== 0;
const alternativesOf = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type]);
const generic = (name: string, args: readonly string[]): string =>
  args.length === 0 ? name : `${name}<${args.join(', ')}>`;
/** A literal with a space is wording. */
const isWording = (type: Type): boolean => type.isStringLiteralType() && /\s/.test(type.value);

/** `json` writes what `JSON.stringify` makes of a type: no names of types, and no `undefined`. */
export class TypeLines {
  readonly #checker: Checker;
  readonly #inferred: Sources['inferred'];
  readonly #isJson: boolean;
  /** Named types that were mentioned. One can be both: what programs supply, and what they get and call. */
  readonly #mentioned: { readonly symbol: Declared; readonly isInput: boolean }[] = [];
  #lines: string[] = [];

  constructor({ checker, inferred }: Sources, form: 'typescript' | 'json') {
    this.#inferred = inferred;
    this.#checker = checker;
    this.#isJson = form === 'json';
  }

  /** The lines of a value. */
  of(path: string, type: Type, isInput = false): string[] {
    this.#lines = [];
    this.#line({ path, isInput, within: [] }, type);
    return this.#lines;
  }

  mention(symbol: Declared, isInput = false): void {
    if (!this.#mentioned.some((known) => known.symbol === symbol && known.isInput === isInput))
      this.#mentioned.push({ symbol, isInput });
  }

  /** The lines of all named types that were mentioned, and of those that they mention. */
  ofNamedTypes(): string[] {
    const lines = new Map<Declared, string[]>();
    for (const { symbol, isInput } of this.#mentioned) {
      this.#lines = [];
      const type = this.#checker.getDeclaredTypeOfSymbol(symbol);
      const place = { path: symbol.name, isInput, within: [] };
      const text = this.#nameOf(type) === symbol ? this.#structure(type, place) : this.#text(type, place);
      const known = lines.get(symbol) ?? [];
      const found = [...this.#lines, `${symbol.name}: ${text}`];
      lines.set(symbol, [...known, ...found.filter((line) => !known.includes(line))]);
    }
    return [...lines.values()].flat();
  }

  #line(place: Place, type: Type, mark = ''): void {
    const text = this.#text(type, place, mark === '?');
    this.#lines.push(`${place.path}${mark}: ${text}`);
  }

  #typeOf(symbol: Declared): Type {
    return this.#checker.getTypeOfSymbol(symbol) as Type;
  }

  /** Generic aliases of libraries, such as `Pick`, count by their result. */
  #nameOf(type: Type): Declared | undefined {
    if (!this.#isJson && this.#inferred.has(type)) return this.#inferred.get(type);
    const alias = type.getAliasSymbol();
    if (alias && (isOwn(alias) ? !this.#isJson : type.getAliasTypeArguments().length === 0)) return alias;
    const symbol = type.isObjectType() ? type.getSymbol() : undefined;
    if (!symbol || !(symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface))) return undefined;
    const isInstance = type.isClassOrInterface() || type.isTypeReference();
    return isInstance && !(this.#isJson && isOwn(symbol)) ? symbol : undefined;
  }

  #text(type: Type, place: Place, dropsUndefined = false): string {
    if (type.isErrorType()) throw new Error(`${place.path} has no type: run \`npm run types\``);
    if (type.isIntrinsicType()) return type.intrinsicName;
    if (type.isLiteralType()) return isWording(type) ? 'string' : this.#checker.typeToString(type);
    const name = this.#nameOf(type);
    if (name) return this.#reference(name, type, place);
    if (place.within.includes(type)) return 'recursive';
    const inner = { ...place, within: [...place.within, type] };
    return type.isUnionType() ? this.#union(type, inner, dropsUndefined) : this.#structure(type, inner);
  }

  #reference(symbol: Declared, type: Type, place: Place): string {
    const args =
      type.getAliasSymbol() === symbol
        ? type.getAliasTypeArguments()
        : type.isTypeReference()
          ? this.#checker.getTypeArguments(type)
          : [];
    if (isOwn(symbol)) this.mention(symbol, place.isInput);
    const isList = /^(Readonly)?Array$/.test(symbol.name);
    const texts = args
      .filter((arg) => !(arg.isTypeParameter() && arg.isThisType))
      .map((arg, index) =>
        this.#text(arg, below(place, isList ? '[]' : args.length > 1 ? `<${index}>` : '')),
      );
    if (texts.join() === 'ArrayBufferLike') return symbol.name;
    return generic(isList && this.#isJson ? 'Array' : symbol.name, texts);
  }

  #structure(type: Type, place: Place): string {
    const text = (inner: Type): string => this.#text(inner, place);
    if (type.isUnionType()) return this.#union(type, place, false);
    if (type.isTypeParameter()) return type.isThisType ? 'this' : (type.getSymbol()?.name ?? 'T');
    if (type.isTypeReference() && this.#checker.isTupleType(type)) {
      const { elementFlags } = type.getTarget() as TupleType;
      const items = elementFlags.map((flags, index) => {
        const item = this.#text(
          this.#checker.getTypeArguments(type)[index] as Type,
          below(place, `[${index}]`),
        );
        return flags & ElementFlags.Variable
          ? `...${item}`
          : flags & ElementFlags.Optional
            ? `${item}?`
            : item;
      });
      return `[${items.join(', ')}]`;
    }
    if (type.isIntersectionType() && !this.#isRecord(type)) {
      const unbranded = type.getTypes().filter((part) => !part.isObjectType());
      const parts = this.#isJson && unbranded.length > 0 ? unbranded : type.getTypes();
      return parts.map(text).sort().join(' & ');
    }
    if (type.isIndexedAccessType()) return `${text(type.getObjectType())}[${text(type.getIndexType())}]`;
    if (type.isIndexType()) return `keyof ${text(type.getTarget())}`;
    if (type.isTemplateLiteralType())
      return /\s/.test(type.texts.join('')) ? 'string' : this.#checker.typeToString(type);
    if (type.flags & TypeFlags.UniqueESSymbol) return 'symbol';
    // A conditional type has members only where it is used, and has its lines there.
    return this.#isRecord(type) ? this.#record(type, place) : 'conditional';
  }

  #isRecord(type: Type): boolean {
    if (!type.isIntersectionType()) return type.isObjectType();
    return type.getTypes().every((part) => {
      const name = this.#nameOf(part);
      return part.isObjectType() && (!name || isOwn(name));
    });
  }

  #union(type: Type, place: Place, dropsUndefined: boolean): string {
    const all = alternativesOf(type).filter((one) => !(dropsUndefined && isUndefined(one)));
    const records = all.filter((one) => this.#isRecord(one) && !this.#nameOf(one));
    const tag = this.#tagOf(records);
    const texts = all.flatMap((one) => {
      if (one.isBooleanLiteralType())
        return all.filter((other) => other.isBooleanLiteralType()).length > 1 ? 'boolean' : `${one.value}`;
      if (one.isLiteralType() && !isWording(one)) {
        this.#lines.push(`${place.path} may be ${this.#text(one, place)}`);
        return `listed ${typeof one.value}`;
      }
      if (tag === undefined || !records.includes(one)) return this.#text(one, place);
      return this.#valuesAt(one, tag).map((value) =>
        this.#variant(one, below(place, `{${tag}=${value}}`), tag),
      );
    });
    const distinct = [...new Set(texts)].sort();
    return distinct
      .map((text) => (distinct.length > 1 && text.includes('=>') ? `(${text})` : text))
      .join(' | ');
  }

  /** The path has the tag's value, so variants that share one declaration have the same lines as separate ones. */
  #variant(type: Type, place: Place, tag: string): string {
    this.#lines.push(`${place.path}: ${this.#record(type, place, tag)}`);
    return '{…}';
  }

  /** The literals that a member may be; none if it may be anything else. */
  #valuesAt(type: Type, name: string): string[] {
    const member = this.#checker.getPropertyOfType(type, name);
    const values = member ? alternativesOf(this.#typeOf(member)) : [];
    const literals = values.flatMap((value) => (value.isLiteralType() ? `${value.value}` : []));
    return literals.length === values.length ? literals : [];
  }

  /** The member that tells the variants of a union apart. */
  #tagOf(records: readonly Type[]): string | undefined {
    const [first, second] = records;
    if (!first || !second) return undefined;
    const names = this.#checker.getPropertiesOfType(first).map(({ name }) => name);
    return ['kind', ...names.sort()].find((name) => {
      const values = records.map((record) => this.#valuesAt(record, name).sort().join());
      return !values.includes('') && new Set(values).size > 1;
    });
  }

  #record(type: Type, place: Place, tag?: string): string {
    const foreignBases = this.#foreignBases(type);
    const inherits = foreignBases.length > 0 || ((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;
    const members = this.#checker
      .getPropertiesOfType(type)
      .filter((member) => member.name !== tag && isPublic(member) && (!inherits || isOwn(member)));
    const required: string[] = [];
    for (const member of members) {
      const name = member.name.replace(/^__@(\w+)@\d+$/, '[$1]');
      const held = this.#typeOf(member);
      const mayLack = isOptional(member) || (this.#isJson && alternativesOf(held).some(isUndefined));
      // In `Settings<typeof schemas>`, the schemas describe a parameter: no caller passes them.
      const isSchema = held.getSymbol()?.name.startsWith('Zod');
      if (!mayLack && !isSchema) required.push(name);
      if (!(this.#isJson && isUndefined(held)))
        this.#line(below(place, `.${name}`), held, mayLack ? '?' : '');
    }
    for (const { keyType, valueType } of this.#checker.getIndexInfosOfType(type))
      this.#line(below(place, `[${this.#text(keyType, place)}]`), valueType);
    const calls = [SignatureKind.Call, SignatureKind.Construct].flatMap((kind) =>
      this.#checker.getSignaturesOfType(type, kind).map((signature) => this.#signature(signature, place)),
    );
    if (place.isInput && members.length > 0)
      this.#lines.push(`${place.path} requires {${required.sort().join(', ')}}`);
    return [...foreignBases, ...(calls.length > 0 ? calls : ['{…}'])].join(' & ');
  }

  /** Their members are not ours to keep. */
  #foreignBases(type: Type): string[] {
    const declared = type.isTypeReference() ? type.getTarget() : type;
    return (declared.isClassOrInterface() ? this.#checker.getBaseTypes(declared) : []).flatMap((base) => {
      const name = this.#nameOf(base);
      return name && !isOwn(name) ? name.name : this.#foreignBases(base);
    });
  }

  #signature(signature: Signature, place: Place): string {
    const required = signature.getParameters().flatMap((parameter, index) => {
      const node = parameter.valueDeclaration?.resolve() as ParameterDeclaration | undefined;
      const at = { ...below(place, `(${index})`), isInput: !place.isInput };
      const type = this.#typeOf(parameter);
      if (node?.dotDotDotToken) return `...${this.#text(type, at)}`;
      if (!node?.questionToken && !node?.initializer) return this.#text(type, at);
      const given = alternativesOf(type).filter((one) => !isUndefined(one));
      const text = this.#text(given.length === 1 ? (given[0] as Type) : type, at, true);
      this.#lines.push(`${at.path}?: ${text}`);
      return [];
    });
    const variables = signature.getTypeParameters().map((variable) => {
      const bound = this.#checker.getConstraintOfTypeParameter(variable);
      const name = this.#text(variable, place);
      return bound ? `${name} extends ${this.#text(bound, below(place, `<${name}>`))}` : name;
    });
    const result = this.#text(this.#checker.getReturnTypeOfSignature(signature) as Type, below(place, '()'));
    return `${signature.isConstruct ? 'new ' : ''}${generic('', variables)}(${required.join(', ')}) => ${result}`;
  }
}

function isPublic({ name, valueDeclaration }: Declared): boolean {
  if (name === 'prototype' || /^(__)?#/.test(name)) return false;
  const kinds = [SyntaxKind.PropertyDeclaration, SyntaxKind.MethodDeclaration];
  if (!valueDeclaration || !kinds.includes(valueDeclaration.kind)) return true;
  return !((valueDeclaration.resolve() as PropertyDeclaration).modifierFlags & ModifierFlags.Private);
}
