import { posix } from 'node:path';
import { sourceOf } from '../../../tools/package-entries.mjs';

/** The files that a file imports at run time, by their paths in the checkout. */
export function importsOf(path, text) {
  const imports = text.matchAll(
    /^(?:import|export) (?!type )[^';]*'([^']+)';|\bimport\('([^']+)'/gm,
  );
  return [...imports].flatMap(([, fixed, dynamic]) => {
    const specifier = fixed ?? dynamic;
    const [, name, entry = ''] = /^@konsul\/([^/]+)(\/.+)?$/.exec(specifier) ?? [];
    if (name !== undefined) return [`packages/${name}/${sourceOf(`.${entry}`)}`];
    if (!specifier.startsWith('.')) return [];
    return [posix.join(posix.dirname(path), specifier).replace(/\.js$/, '.ts')];
  });
}

/**
 * The test files that import a source, directly or not, the nearest first: those of its package, and
 * among them those with few imports in between and with its words in their paths.
 *
 * @param imports - the result of {@link importsOf} for each file.
 */
export function relatedTests(source, tests, imports) {
  const steps = stepsTo(source, imports);
  const words = wordsOf(source);
  const distanceOf = (test) => {
    const isForeign = test.split('/')[1] !== source.split('/')[1];
    const sharedCount = [...wordsOf(test)].filter((word) => words.has(word)).length;
    // All tests of a whole agent are many steps away, and there only the name tells the subject.
    return (isForeign ? 100 : 0) + Math.min(steps.get(test), 4) - 1.5 * sharedCount;
  };
  return tests
    .filter((test) => steps.has(test))
    .map((test) => ({ test, distance: distanceOf(test) + steps.get(test) / 100 }))
    .sort((one, other) => one.distance - other.distance || (one.test < other.test ? -1 : 1))
    .map(({ test }) => test);
}

/** The length of the shortest chain of imports from each file to the source. */
function stepsTo(source, imports) {
  const importers = new Map();
  for (const [path, targets] of imports)
    for (const target of targets) {
      if (!importers.has(target)) importers.set(target, []);
      importers.get(target).push(path);
    }
  const steps = new Map([[source, 0]]);
  for (const [path, count] of steps)
    for (const importer of importers.get(path) ?? [])
      if (!steps.has(importer)) steps.set(importer, count + 1);
  return steps;
}

/** The words of a file's name and of its folder's, in the singular. */
function wordsOf(path) {
  const words = path.replace(/\..*/, '').split('/').slice(-2).join('-').split('-');
  const telling = words.filter((word) => !['src', 'test', 'core', 'node'].includes(word));
  return new Set(telling.map((word) => word.replace(/s$/, '')));
}

/**
 * The files that reach a mutation, in the given order, for as long as their durations fit the limit.
 * The first one runs even if it takes longer.
 *
 * @param probes - for each file that passes without a mutation, its duration and the numbers that it reaches.
 */
export function testsFor(number, related, probes, limitMs) {
  const reaching = related.filter((test) => probes.get(test)?.reached.includes(number));
  let leftMs = limitMs;
  const chosen = reaching.filter((test, at) => {
    const { durationMs } = probes.get(test);
    if (at > 0 && durationMs > leftMs) return false;
    leftMs -= durationMs;
    return true;
  });
  return { chosen, reachingCount: reaching.length };
}
