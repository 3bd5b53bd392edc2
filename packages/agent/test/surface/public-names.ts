import ts from 'typescript';
import { isInternal } from '../../../../tools/package-entries.mjs';
import { compile, type Declarations } from './declarations.js';
import type { ShownNames } from './shown-names.js';

/** Lists of names by entry point. */
export type Names = Readonly<Record<string, readonly string[]>>;

interface Export {
  readonly name: string;
  readonly symbol: ts.Symbol;
}

/**
 * Divides the exports of each public entry point into those that are promised to users, and the
 * others. A name is promised if the user docs show it, or if a promised signature needs it. Of the
 * names in a package's `./core`, its main entry promises only the shown ones, and the types that
 * its own declarations name.
 */
export function sortExports(
  declarations: Declarations,
  shown: ShownNames,
  checkout: string,
): { readonly promised: Names; readonly others: Names } {
  const { checker, moduleOf } = compile([declarations], checkout);
  const paths = Object.keys(declarations.entries).filter((path) => !isInternal(path));
  const exportsOf = (path: string): Export[] => {
    const module = moduleOf(declarations, path);
    return (module ? checker.getExportsOfModule(module) : []).map((each) => ({
      name: each.name,
      symbol: resolved(checker, each),
    }));
  };

  const entries = paths.map((path) => {
    const owner = path.split('/', 2).join('/');
    const names = [...(shown.imported[path] ?? []), ...(shown.quoted[owner] ?? [])];
    const exports = exportsOf(path);
    const roots = exports.filter(({ name }) => names.includes(name)).map(({ symbol }) => symbol);
    const core = new Set(exportsOf(`${path}/core`).map(({ symbol }) => symbol));
    const named = neededBy(checker, roots, core);
    const isPromised = ({ name, symbol }: Export): boolean => {
      const isValueOfCore = core.has(symbol) && (symbol.flags & ts.SymbolFlags.Value) !== 0;
      return names.includes(name) || (named.has(symbol) && name === symbol.name && !isValueOfCore);
    };
    return { path, owner, exports, roots, promised: new Set(exports.filter(isPromised)) };
  });

  // Every other needed name is promised once, in its own package.
  const homeless = neededBy(
    checker,
    entries.flatMap(({ roots }) => roots),
  );
  for (const { owner, promised } of entries) {
    for (const { symbol } of promised) if (isOf(symbol, owner)) homeless.delete(symbol);
  }
  for (const { owner, exports, promised } of [...entries].reverse()) {
    for (const each of exports) {
      const isOwn = isOf(each.symbol, owner) && each.name === each.symbol.name;
      if (isOwn && homeless.delete(each.symbol)) promised.add(each);
    }
  }

  const listed = (isPromised: boolean): Names =>
    Object.fromEntries(
      entries.map(({ path, exports, promised }) => [
        path,
        exports.filter((each) => promised.has(each) === isPromised).map(({ name }) => name),
      ]),
    );
  return { promised: listed(true), others: listed(false) };
}

function resolved(checker: ts.TypeChecker, symbol: ts.Symbol): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

function fileOf(symbol: ts.Symbol): string {
  return symbol.declarations?.[0]?.getSourceFile().fileName ?? '';
}

function isOf(symbol: ts.Symbol, owner: string): boolean {
  return fileOf(symbol).includes(`/packages/${owner.slice('@konsul/'.length)}/src/`);
}

/**
 * The roots, and all symbols of Konsul that their declarations name, directly or not.
 *
 * @param leaves symbols whose own declarations are not read.
 */
function neededBy(
  checker: ts.TypeChecker,
  roots: readonly ts.Symbol[],
  leaves: ReadonlySet<ts.Symbol> = new Set(),
): Set<ts.Symbol> {
  const needed = new Set(roots);
  const visit = (node: ts.Node): void => {
    const symbol = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
    const target = symbol && resolved(checker, symbol);
    if (target && !fileOf(target).includes('/node_modules/')) needed.add(target);
    node.forEachChild(visit);
  };
  // The loop also visits the symbols that are added meanwhile.
  for (const symbol of needed) if (!leaves.has(symbol)) symbol.declarations?.forEach(visit);
  return needed;
}
