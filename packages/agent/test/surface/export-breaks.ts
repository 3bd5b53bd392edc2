import ts from 'typescript';
import { compile, type Declarations } from './declarations.js';
import { TypeComparison } from './type-comparison.js';

/** The parts of an entry of `ApiRoutes`, as the caller of the route sees them. */
const ROUTE_PARTS = {
  query: 'input',
  body: 'input',
  response: 'output',
  errorResponse: 'output',
} as const;

/** The changes of exports, and of the parameters and fields of routes, that can break a program. */
export function exportBreaks(
  released: Declarations,
  present: Declarations,
  checkout: string,
): string[] {
  const { checker, moduleOf } = compile([released, present], checkout);
  const comparison = new TypeComparison(checker);
  const resolved = (symbol: ts.Symbol): ts.Symbol =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

  function typeBreaks(old: ts.Symbol, next: ts.Symbol, path: string): string[] {
    const exported = new Map(checker.getExportsOfModule(next).map((each) => [each.name, each]));
    return checker.getExportsOfModule(old).flatMap((symbol) => {
      const { name } = symbol;
      const partner = exported.get(name);
      if (partner === undefined) return [`${path}.${name} is removed`];
      const [before, after] = [resolved(symbol), resolved(partner)];
      if (before.flags & ts.SymbolFlags.Module) return typeBreaks(before, after, `${path}.${name}`);
      if (!(before.flags & ts.SymbolFlags.Type)) return [];
      const older = checker.getDeclaredTypeOfSymbol(before);
      const newer = checker.getDeclaredTypeOfSymbol(after);
      return [
        ...comparison.breaks(older, newer, { path: name, direction: 'unknown' }),
        ...(name === 'ApiRoutes' ? routeBreaks(older, newer) : []),
      ];
    });
  }

  function routeBreaks(old: ts.Type, next: ts.Type): string[] {
    const fieldOf = (type: ts.Type | undefined, name: string): ts.Type | undefined => {
      const field = type?.getProperty(name);
      return field && checker.getTypeOfSymbol(field);
    };
    return old.getProperties().flatMap(({ name }) =>
      Object.entries(ROUTE_PARTS).flatMap(([part, direction]) => {
        const [before, after] = [old, next].map((all) => fieldOf(fieldOf(all, name), part));
        const path = `${name} ${part}`;
        if (after === undefined) return [];
        if (before !== undefined) return comparison.breaks(before, after, { path, direction });
        const isNeeded = after
          .getProperties()
          .some(({ flags }) => !(flags & ts.SymbolFlags.Optional));
        return direction === 'input' && isNeeded ? [`${path} is new and required`] : [];
      }),
    );
  }

  const found = Object.keys(released.entries).flatMap((path) => {
    const [old, next] = [moduleOf(released, path), moduleOf(present, path)];
    if (old === undefined || next === undefined) return [`${path} is removed`];
    const [older, newer] = [checker.getTypeOfSymbol(old), checker.getTypeOfSymbol(next)];
    const values = comparison.breaks(older, newer, { path, direction: 'output' });
    return [...values, ...typeBreaks(old, next, path)];
  });
  return [...new Set(found)];
}
