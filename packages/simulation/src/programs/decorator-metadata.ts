// The option `emitDecoratorMetadata` needs the types of other files, which only TypeScript's own compiler knows.
import { dirname } from 'node:path';
import { readText } from './package-files.js';

/** The part of the package `typescript` that is used here. Its native releases lack it. */
export interface TypeScript {
  readonly sys: object;
  readonly ModuleKind: Record<'CommonJS' | 'ESNext' | 'Node16' | 'NodeNext', number>;
  readonly ModuleResolutionKind: { readonly Bundler?: number };
  readConfigFile(path: string, read: (path: string) => string): { config: unknown };
  parseJsonConfigFileContent(
    config: unknown,
    host: object,
    folder: string,
  ): { options: { module?: number }; fileNames: string[] };
  createProgram(files: string[], options: object): Compilation;
}

interface Compilation {
  getSourceFile(path: string): { readonly text: string } | undefined;
  emit(file: object | undefined, write: (path: string, text: string) => void): unknown;
}

export interface MetadataRequest {
  readonly path: string;
  readonly tsconfig: string;
  readonly format: 'esm' | 'cjs';
}

/** These give one file of JavaScript with its source map, whatever else the project emits. */
const OUTPUT_OPTIONS = {
  noEmit: false,
  noEmitOnError: false,
  emitDeclarationOnly: false,
  declaration: false,
  composite: false,
  incremental: false,
  outFile: undefined,
  sourceMap: false,
  inlineSourceMap: true,
  rewriteRelativeImportExtensions: false,
  // A global type that the compiler does not know is looked up when the program runs.
  types: [],
};

/** Reading the types takes seconds, so the files of a project share the latest compilation. */
const compilations = new Map<string, Compilation>();

export function emitWithMetadata(typescript: TypeScript, request: MetadataRequest): string {
  const { path, tsconfig, format } = request;
  const key = `${format} ${tsconfig}`;
  const known = compilations.get(key);
  const isCurrent = known?.getSourceFile(path)?.text === readText(path);
  const compilation = isCurrent ? known : createCompilation(typescript, request);
  compilations.set(key, compilation);
  let code: string | undefined;
  compilation.emit(compilation.getSourceFile(path), (_, text) => {
    code = text;
  });
  if (code === undefined) throw new Error(`TypeScript has emitted nothing for ${path}`);
  return code;
}

function createCompilation(typescript: TypeScript, request: MetadataRequest): Compilation {
  const { path, tsconfig, format } = request;
  const { sys, ModuleKind, ModuleResolutionKind } = typescript;
  const { config } = typescript.readConfigFile(tsconfig, readText);
  const { options, fileNames } = typescript.parseJsonConfigFileContent(
    config,
    sys,
    dirname(tsconfig),
  );
  const { module = 0 } = options;
  const followsNode = module >= ModuleKind.Node16 && module <= ModuleKind.NodeNext;
  const modules = {
    module: format === 'cjs' ? ModuleKind.CommonJS : ModuleKind.ESNext,
    moduleResolution: ModuleResolutionKind.Bundler,
  };
  return typescript.createProgram([path, ...fileNames.filter((name) => name.endsWith('.d.ts'))], {
    ...options,
    ...(followsNode && format === 'cjs' ? undefined : modules),
    ...OUTPUT_OPTIONS,
  });
}
