// Writes the declarations of a package file by file. The sources spell out all exported types
// (`isolatedDeclarations`), so nothing must be inferred and no other file must be read.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import { isolatedDeclarationSync } from 'rolldown/experimental';

/** An import, export or augmentation of a file in the same package. */
const RELATIVE = /((?:\bfrom|\bimport|\bdeclare module)\s*\(?\s*["'])(\.{1,2}\/[^"']+)\.js(["'])/g;

/**
 * Writes the declarations of all files that the entry points of a package reach, once for each
 * module format, to `dist/types`.
 *
 * @param entries such as `src/index.ts`.
 */
export function writeDeclarations(directory: string, entries: readonly string[]): void {
  for (const [path, code] of declarationsOf(directory, entries)) {
    const output = `${directory}/dist/types/${path.slice('src/'.length, -'.ts'.length)}`;
    mkdirSync(dirname(output), { recursive: true });
    writeFileSync(`${output}.d.ts`, code);
    writeFileSync(`${output}.d.cts`, code.replace(RELATIVE, '$1$2.cjs$3'));
  }
}

/** The declarations of all files that the entry points reach, by the path of their source. */
export function declarationsOf(directory: string, entries: readonly string[]): Map<string, string> {
  const declarations = new Map<string, string>();
  const reached = new Set(entries);
  // The loop also visits files that are added to the set meanwhile.
  for (const path of reached) {
    const code = declarationOf(directory, path);
    for (const [, , target = ''] of code.matchAll(RELATIVE)) {
      reached.add(`${posix.join(posix.dirname(path), target)}.ts`);
    }
    declarations.set(path, code);
  }
  return declarations;
}

function declarationOf(directory: string, path: string): string {
  const source = `${directory}/${path}`;
  // Generated code is JavaScript with a declaration file beside it.
  if (!existsSync(source)) return readFileSync(source.replace(/\.ts$/, '.d.ts'), 'utf8');
  const { code, errors } = isolatedDeclarationSync(path, readFileSync(source, 'utf8'));
  if (errors.length > 0) throw new Error(`${path}: ${errors.map(({ message }) => message)}`);
  return code;
}
