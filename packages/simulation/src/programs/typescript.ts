import { SourceMap } from 'node:module';
import { join } from 'node:path';
import process from 'node:process';
import { parse, type Token } from 'acorn';
import { realModule } from './real-node.js';

/** The part of esbuild that is used here, so that the declarations do not need the package. */
interface Esbuild {
  buildSync(options: object): { outputFiles: { path: string; text: string }[] };
}

export function isTypeScript(path: string): boolean {
  return /\.([cm]?ts|tsx)$/.test(path);
}

/**
 * Compiles a file by its `tsconfig.json`. Each statement stays on its line, so stack traces are right
 * without a source map.
 */
export function compileTypeScript(path: string, format: 'esm' | 'cjs'): string {
  const { outputFiles } = loadEsbuild(path).buildSync({
    entryPoints: [path],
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
  });
  const text = (ending: string): string =>
    outputFiles.find((file) => file.path.endsWith(ending))?.text ?? '';
  return restoreLines(text('.js'), format, new SourceMap(JSON.parse(text('.map'))));
}

function loadEsbuild(path: string): Esbuild {
  for (const from of [path, join(process.cwd(), 'package.json')]) {
    const require = realModule().createRequire(from);
    try {
      require.resolve('esbuild');
    } catch {
      continue;
    }
    return require('esbuild');
  }
  throw new Error(`${path} is TypeScript, which needs esbuild: npm install --save-dev esbuild`);
}

/** Changes only the line breaks between tokens. That is safe, since esbuild writes every semicolon. */
function restoreLines(code: string, format: 'esm' | 'cjs', map: SourceMap): string {
  let [result, end, line] = ['', 0, 0];
  const onToken = ({ start, end: nextEnd, loc }: Token): void => {
    let gap = code.slice(end, start);
    if (loc && (end === 0 || gap.includes('\n'))) {
      const entry = map.findEntry(loc.start.line - 1, loc.start.column);
      const originalLine = 'originalLine' in entry ? entry.originalLine : 0;
      gap = originalLine > line ? '\n'.repeat(originalLine - line) : ' ';
      line = Math.max(line, originalLine);
    }
    result += gap + code.slice(start, nextEnd);
    line += loc ? loc.end.line - loc.start.line : 0;
    end = nextEnd;
  };
  parse(code, {
    ecmaVersion: 'latest',
    sourceType: format === 'esm' ? 'module' : 'commonjs',
    locations: true,
    onToken,
  });
  return result;
}
