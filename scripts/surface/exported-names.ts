/** What programs import: each entry point's names with their signatures, and the members of all types that those reach. */
import { type Symbol as Declared, SymbolFlags, type Type } from 'typescript/sync';
import type { Sources } from './sources.ts';
import { TypeLines } from './type-lines.ts';

/** Types are listed by name alone, so that moving one to another package changes no line. */
export function exportedNames(sources: Sources): Record<'exports' | 'types', string[]> {
  const { checker, entryPoints, file } = sources;
  const types = new TypeLines(sources, 'typescript');
  const exports = [...entryPoints].flatMap(([specifier, path]) =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(file(path)) as Declared).flatMap((exported) => {
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const name = `${specifier} ${exported.name}`;
      const isType = (symbol.flags & SymbolFlags.Type) !== 0;
      if (isType) types.mention(symbol);
      return [
        ...(isType ? [`${name}: type ${symbol.name}`] : []),
        ...(symbol.flags & SymbolFlags.Value ? types.of(name, checker.getTypeOfSymbol(symbol) as Type) : []),
      ];
    }),
  );
  return { exports, types: types.ofNamedTypes() };
}
