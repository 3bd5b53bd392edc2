import { SourceMap } from 'node:module';
import { join } from 'node:path';
import process from 'node:process';
import { parse, type Token } from 'acorn';
import { emitWithMetadata, type TypeScript } from './decorator-metadata.js';
import { type MappedCode, PositionMap } from './position-map.js';
import { realModule } from './real-node.js';
import { compilerOption, tsconfigOf } from './tsconfig.js';

/** The part of esbuild that is used here, so that the declarations do not need the package. */
interface Esbuild {
  buildSync(options: object): { outputFiles: { path: string; text: string }[] };
}

/** The facts about a TypeScript file that its JavaScript does not show. */
export interface TypeScriptFacts {
  /** The specifiers of the `import` and `export` statements that have become calls of `require`. */
  readonly imports: readonly string[];
  /** Whether `export` statements have become properties of `module.exports`. */
  readonly hasEsExports: boolean;
  /** Whether the file needs `emitDecoratorMetadata`, and no compiler for it is installed. */
  readonly lacksMetadata: boolean;
}

interface Output {
  readonly code: string;
  readonly map: string;
}

const IMPORT = /^(?:var import_\S+ = (?:__toESM\()?|__reExport\(\S+ )require\((".*?")\)/gm;

export function isTypeScript(path: string): boolean {
  return /\.([cm]?ts|tsx)$/.test(path);
}

/** Compiles a file by its `tsconfig.json`. Each statement stays on its line, so breakpoints need no source map. */
export function compileTypeScript(
  path: string,
  format: 'esm' | 'cjs',
): MappedCode & { readonly facts: TypeScriptFacts } {
  let output = build(path, format, { entryPoints: [path] });
  const imports = [...output.code.matchAll(IMPORT)].map(([, quoted = '']) => JSON.parse(quoted));
  const hasEsExports = /^module\.exports = __toCommonJS\(/m.test(output.code);
  const tsconfig = /^var __decorateClass\d* =/m.test(output.code) ? tsconfigOf(path) : undefined;
  let lacksMetadata = false;
  if (tsconfig !== undefined && compilerOption(tsconfig, 'emitDecoratorMetadata') === true) {
    const typescript = loadTool<TypeScript>('typescript', path);
    if (typeof typescript?.createProgram === 'function') {
      const contents = emitWithMetadata(typescript, { path, tsconfig, format });
      output = build(path, format, { stdin: { contents, sourcefile: path, loader: 'jsx' } });
    } else lacksMetadata = true;
  }
  return { facts: { imports, hasEsExports, lacksMetadata }, ...restoreLines(output, format) };
}

function build(path: string, format: 'esm' | 'cjs', input: object): Output {
  const esbuild = loadTool<Esbuild>('esbuild', path);
  if (esbuild === undefined)
    throw new Error(`${path} is TypeScript, which needs esbuild: npm install --save-dev esbuild`);
  const { outputFiles } = esbuild.buildSync({
    outfile: `${path}.js`,
    write: false,
    format,
    platform: 'node',
    target: `node${process.versions.node}`,
    treeShaking: false,
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'silent',
    logOverride: { 'empty-import-meta': 'error' },
    ...input,
  });
  const text = (ending: string): string =>
    outputFiles.find((file) => file.path.endsWith(ending))?.text ?? '';
  return { code: text('.js'), map: text('.map') };
}

/** Loads a package of the file's project, or else of the test's. */
function loadTool<Tool>(name: string, path: string): Tool | undefined {
  for (const from of [path, join(process.cwd(), 'package.json')]) {
    const require = realModule().createRequire(from);
    try {
      require.resolve(name);
    } catch {
      continue;
    }
    return require(name);
  }
  return undefined;
}

/** Changes only the line breaks between tokens. That is safe, since esbuild writes every semicolon. */
function restoreLines({ code, map }: Output, format: 'esm' | 'cjs'): MappedCode {
  const sourceMap = new SourceMap(JSON.parse(map));
  const positions = new PositionMap();
  let [result, end, line, column] = ['', 0, 1, 1];
  const append = (text: string): void => {
    const lines = text.split('\n');
    result += text;
    line += lines.length - 1;
    column = (lines.length > 1 ? 1 : column) + (lines.at(-1)?.length ?? 0);
  };
  const onToken = ({ start, end: nextEnd, loc }: Token): void => {
    const entry = sourceMap.findEntry((loc?.start.line ?? 1) - 1, loc?.start.column ?? 0);
    const { originalLine = 0, originalColumn = 0 } = entry as Record<string, number>;
    const gap = code.slice(end, start);
    if (end > 0 && !gap.includes('\n')) append(gap);
    else append(originalLine >= line ? '\n'.repeat(originalLine + 1 - line) : ' ');
    positions.add([line, column], [originalLine + 1, originalColumn + 1], false);
    append(code.slice(start, nextEnd));
    end = nextEnd;
  };
  parse(code, {
    ecmaVersion: 'latest',
    sourceType: format === 'esm' ? 'module' : 'commonjs',
    locations: true,
    onToken,
  });
  return { code: result, positions };
}
