import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { changedLinesOf } from '../mistakes/mutate/changed-lines.mjs';
import { mutatedSource, mutationsOf, probedSource, sample } from '../mistakes/mutate/mutations.mjs';
import { outcomeOf } from '../mistakes/mutate/outcome.mjs';
import { importsOf, relatedTests, testsFor } from '../mistakes/mutate/related-tests.mjs';

const SOURCE = `const LIMIT = 1 + 1; // „two“
function pick(a, b) {
  if (a < b && !(a === 0)) return Math.min(a, b) * (a - b);
  seen.push(a);
  return b > LIMIT ? true : 'no' + a;
}`;
const mutations = mutationsOf('pick.ts', SOURCE);

test('only the new lines of sources count as changed', () => {
  const file = (path: string, ...hunks: string[]): string =>
    [`diff --git a/${path} b/${path}`, `--- a/${path}`, `+++ b/${path}`, ...hunks, ''].join('\n');
  const diff = [
    file('packages/a/src/x.ts', '@@ -1 +1 @@', '@@ -4,2 +3,0 @@', '@@ -9,0 +8,2 @@ class X {'),
    file('packages/a/src/shorter.ts', '@@ -4,2 +3,0 @@'),
    file('packages/a/src/x.test.ts', '@@ -1 +1 @@'),
    file('packages/a/test/scene.ts', '@@ -1 +1 @@'),
  ].join('');
  expect([...changedLinesOf(diff)]).toEqual([['packages/a/src/x.ts', new Set([1, 8, 9])]]);
});

test('conditions, operators, calls and booleans in functions are mutated', () => {
  const at = (line: number): string[] =>
    mutations.filter((one) => one.line === line).map(({ replacement }) => replacement);
  expect([1, 3, 4, 5].map((line) => at(line).join(', '))).toEqual([
    '',
    'true, false, a < b, !(a === 0), a <= b, a >= b, (a === 0), a !== 0, Math.max(a, b), a + b',
    'undefined',
    'true, false, b >= LIMIT, b <= LIMIT, false',
  ]);
});

test('types, assertions, log lines and errors are not mutated', () => {
  const source = `class A extends B {
    constructor(a: number, b: { c: true }) {
      super();
      invariant(a > 0, 'a');
      this.#log?.warn(a + 1);
      throw new Error(a + 1);
    }
  }`;
  expect(mutationsOf('a.ts', source)).toEqual([]);
});

test('a mutation changes the result, and probes only record what runs', () => {
  const reachedMutations = new Set<number>();
  const run = (source: string): unknown =>
    runInNewContext(`${source}; pick(2, 5)`, { seen: [], reachedMutations });
  const numbered = mutations.map((mutation, number) => ({ number, ...mutation }));
  expect(run(probedSource(SOURCE, numbered))).toBe(-6);
  expect(numbered.filter(({ number }) => reachedMutations.has(number))).toEqual(
    numbered.filter(({ line }) => line === 3),
  );
  expect(new Set(mutations.map((one) => run(mutatedSource(SOURCE, one))))).toEqual(
    new Set([-6, true, -15, 14]),
  );
});

test('a seed fixes the sample, and a larger count extends it', () => {
  expect(sample([...mutations].reverse(), 8, 1).slice(0, 4)).toEqual(sample(mutations, 4, 1));
  expect(sample(mutations, 4, 2)).not.toEqual(sample(mutations, 4, 1));
});

test('related tests import the source, and the nearest come first', () => {
  const files = {
    'packages/a/src/window.ts': '',
    'packages/a/src/index.ts': "export {\n  open,\n} from './window.js';",
    'packages/b/test/window.test.ts': "import { open } from '@konsul/a';",
    'packages/a/test/calls.test.ts': "await import('../src/index.js');",
    'packages/a/test/windows.test.ts': "import '../src/index.js';",
    'packages/a/src/window.test.ts': "import { open } from './window.js';",
    'packages/a/src/typed.test.ts': "import type { Window } from './window.js';",
  };
  const imports = new Map(
    Object.entries(files).map(([path, text]) => [path, importsOf(path, text)]),
  );
  const tests = Object.keys(files).filter((path) => path.endsWith('.test.ts'));
  expect(relatedTests('packages/a/src/window.ts', tests, imports)).toEqual([
    'packages/a/src/window.test.ts',
    'packages/a/test/windows.test.ts',
    'packages/a/test/calls.test.ts',
    'packages/b/test/window.test.ts',
  ]);
});

test('a mutation runs the passing files that reach it, as far as they fit its time', () => {
  const probes = new Map([
    ['elsewhere', { durationMs: 1, reached: [2] }],
    ['near', { durationMs: 5, reached: [1] }],
    ['long', { durationMs: 9, reached: [1] }],
    ['short', { durationMs: 5, reached: [1, 2] }],
  ]);
  const related = ['failing', ...probes.keys()];
  expect(testsFor(1, related, probes, 10)).toEqual({ chosen: ['near', 'short'], reachingCount: 3 });
  expect(testsFor(1, related, probes, 1).chosen).toEqual(['near']);
});

test.each([
  ['SURVIVED', {}],
  ['found', { results: [{ test: 'a', failure: 'a rule: expected 1' }], exitCode: 1 }],
  ['timeout', { isTimedOut: true, exitCode: null }],
  ['ERROR', { results: [], exitCode: 1 }],
])('a run is judged as %s', (kind, fields) => {
  const run = { results: [{ test: 'a' }], isTimedOut: false, exitCode: 0, stderr: '', ...fields };
  expect(outcomeOf(run, 1, 1).kind).toBe(kind);
});
