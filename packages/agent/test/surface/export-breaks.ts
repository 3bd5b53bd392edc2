import ts from 'typescript';
import { compile, type Declarations } from './declarations.js';
import type { Names } from './public-names.js';
import { TypeComparison } from './type-comparison.js';

/** The parts of an entry of `ApiRoutes`, as the caller of the route sees them. */
const ROUTE_PARTS = {
  query: 'input',
  body: 'input',
  response: 'output',
  errorResponse: 'output',
} as const;

/**
 * The changes of exports, and of the parameters and fields of routes, that can break a program.
 *
 * @param promised the exports of `released` to compare.
 */
export function exportBreaks(
  released: Declarations,
  present: Declarations,
  promised: Names,
  checkout: string,
): string[] {
  const { checker, moduleOf } = compile([released, present], checkout);
  const comparison = new TypeComparison(checker);
  const resolved = (symbol: ts.Symbol): ts.Symbol =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

  function nameBreaks(name: string, old: ts.Symbol, next: ts.Symbol, entry: string): string[] {
    const path = `${entry}.${name}`;
    const [before, after] = [old, next].map((module) => {
      const symbol = checker.tryGetMemberInModuleExports(name, module);
      return symbol && resolved(symbol);
    });
    if (before === undefined || after === undefined) return [`${path} is removed`];
    const found: string[] = [];
    if (before.flags & ts.SymbolFlags.Value) {
      if (!(after.flags & ts.SymbolFlags.Value)) return [`${path} is removed`];
      const [older, newer] = [checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(after)];
      found.push(...comparison.breaks(older, newer, { path, direction: 'output' }));
    }
    if (before.flags & ts.SymbolFlags.Type) {
      const older = checker.getDeclaredTypeOfSymbol(before);
      const newer = checker.getDeclaredTypeOfSymbol(after);
      found.push(...comparison.breaks(older, newer, { path: name, direction: 'unknown' }));
      if (name === 'ApiRoutes') found.push(...routeBreaks(older, newer));
    }
    return found;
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

  const found = Object.entries(promised).flatMap(([entry, names]) => {
    const [old, next] = [moduleOf(released, entry), moduleOf(present, entry)];
    return names.flatMap((name) =>
      old && next ? nameBreaks(name, old, next, entry) : [`${entry} is removed`],
    );
  });
  return [...new Set(found)];
}
