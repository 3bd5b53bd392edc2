import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { isInternal } from '../../../../tools/package-entries.mjs';
import { declarationsIn } from './declarations.js';
import { sortExports } from './public-names.js';
import { importedNames, shownNamesIn } from './shown-names.js';

describe('the exports of the packages', () => {
  const present = declarationsIn(rootDirectory);
  const shown = shownNamesIn(rootDirectory);

  test('the user docs show each public name, or a public signature needs it', () => {
    const { others } = sortExports(present, shown, rootDirectory);
    expect(Object.entries(others).filter(([, names]) => names.length > 0)).toEqual([]);
  });

  test('the user docs import nothing internal', () => {
    expect(Object.keys(shown.imported).filter(isInternal)).toEqual([]);
  });

  test('each internal name is imported somewhere', () => {
    const search = ['grep', '--untracked', '-l', "/internal'", '--', ':!*.md'];
    const paths = String(execFileSync('git', search, { cwd: rootDirectory }))
      .trim()
      .split('\n');
    const imported = new Set(
      paths
        .flatMap((path) => importedNames(readFileSync(rootDirectory + path, 'utf8')))
        .map(({ entry, name }) => `${entry} ${name}`),
    );
    const exported = Object.entries(present.entries)
      .filter(([entry]) => isInternal(entry))
      .flatMap(([entry, path]) =>
        [...(present.files[path] ?? '').matchAll(/\{([^}]*)\}|\* as (\w+)/g)]
          .flatMap(([, list, namespace]) => namespace ?? list?.match(/\b(?!type\b)\w+/g) ?? [])
          .map((name) => `${entry} ${name}`),
      );
    expect(exported).toContain('@konsul/runtime/core/internal invariant');
    expect(exported.filter((name) => !imported.has(name))).toEqual([]);
  });
});

test('a name is promised if it is shown or needed, and the main entry repeats little of the core', () => {
  const declarations = {
    entries: { '@konsul/a': 'a/src/index.ts', '@konsul/a/core': 'a/src/core/index.ts' },
    files: {
      'a/src/index.ts': `export * from './core/index.js';
        import type { Member, Core } from './core/index.js';
        export interface Options { retry: Retry }
        export interface Retry { first: Member; core: Core }
        export declare function open(options: Options): void;
        export declare function helper(): void;`,
      'a/src/core/index.ts': `export interface Member { state: State }
        export type State = 'up' | 'down';
        export declare class Core { step(): void }
        export declare const LIMIT: number;`,
    },
  };
  const shown = { imported: { '@konsul/a': ['open'] }, quoted: {} };
  const { promised, others } = sortExports(declarations, shown, rootDirectory);
  expect(promised).toEqual({
    '@konsul/a': ['open', 'Options', 'Retry', 'Member'],
    '@konsul/a/core': ['State', 'Core'],
  });
  expect(others['@konsul/a']).toEqual(['helper', 'State', 'Core', 'LIMIT']);
});
