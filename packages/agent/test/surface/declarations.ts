import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import ts from 'typescript';
import { packageEntries } from '../../../../tools/package-entries.mjs';
import { declarationsOf } from '../../../../tools/write-declarations.js';

/** The published types of all packages. Paths are such as `swim/src/core/index.ts`. */
export interface Declarations {
  /** The path of each entry point, by the name that programs import. */
  readonly entries: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, string>>;
}

/** Reads the declarations from the sources of a checkout, without their comments. */
export function declarationsIn(checkout: string): Declarations {
  const entries: Record<string, string> = {};
  const files: Record<string, string> = {};
  for (const name of readdirSync(`${checkout}/packages`)) {
    const directory = `${checkout}/packages/${name}`;
    const manifest = JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
    const { libraries } = packageEntries(directory);
    for (const [entry, path] of Object.entries(libraries)) {
      entries[entry === 'index' ? manifest.name : `${manifest.name}/${entry}`] = `${name}/${path}`;
    }
    for (const [path, code] of declarationsOf(directory, Object.values(libraries))) {
      files[`${name}/${path}`] = code.replace(/^\s*\/\*\*.*?\*\/\n?/gms, '');
    }
  }
  return { entries, files };
}

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  lib: ['lib.es2025.d.ts'],
  module: ts.ModuleKind.Preserve,
  types: ['node'],
};

/** The parsed files of Node and of other libraries, which all compilations share. */
const libraryFiles = new Map<string, ts.SourceFile | undefined>();

/** Several sets of declarations in one compiler, so that it can relate their types. */
export interface Compilation {
  readonly checker: ts.TypeChecker;
  /** The module of an entry point; undefined if the set has no such entry point. */
  moduleOf(set: Declarations, entry: string): ts.Symbol | undefined;
}

/** Loads declarations as if they were files of a checkout, whose libraries they then import. */
export function compile(sets: readonly Declarations[], checkout: string): Compilation {
  const nameOf = (set: Declarations, path: string): string =>
    posix.join(checkout, 'packages', path.replace(/\.[jt]s$/, `.${sets.indexOf(set)}.d.ts`));
  const own = new Map(
    sets.flatMap((set) =>
      Object.entries(set.files).map(([path, code]) => [nameOf(set, path), { set, path, code }]),
    ),
  );
  const disk = ts.createCompilerHost(OPTIONS);
  const cache = ts.createModuleResolutionCache(checkout, (name) => name, OPTIONS);
  const host: ts.CompilerHost = {
    ...disk,
    getCurrentDirectory: () => checkout,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
    getSourceFile(name, language) {
      const file = own.get(name);
      if (file !== undefined) return ts.createSourceFile(name, file.code, language);
      if (!libraryFiles.has(name)) libraryFiles.set(name, disk.getSourceFile(name, language));
      return libraryFiles.get(name);
    },
    resolveModuleNameLiterals: (literals, from) =>
      literals.map(({ text }) => {
        const { set, path = '' } = own.get(from) ?? {};
        const target = text.startsWith('.') ? posix.join(path, '..', text) : set?.entries[text];
        return set === undefined || target === undefined
          ? ts.resolveModuleName(text, from, OPTIONS, disk, cache)
          : { resolvedModule: { resolvedFileName: nameOf(set, target), extension: '.d.ts' } };
      }),
  };
  const program = ts.createProgram([...own.keys()], OPTIONS, host);
  const checker = program.getTypeChecker();
  return {
    checker,
    moduleOf(set, entry) {
      const file = program.getSourceFile(nameOf(set, set.entries[entry] ?? ''));
      return file && checker.getSymbolAtLocation(file);
    },
  };
}
