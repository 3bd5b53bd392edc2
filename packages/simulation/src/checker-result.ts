/**
 * Throws if a checker returned `false` or a promise. Both are mistakes that TypeScript does not
 * catch: a checker must report a violation by throwing synchronously.
 */
export function requireCheckerResult(answer: unknown): void {
  if (answer === false) throw new Error('it answers false');
  const problem = findLateness(answer, 'a checker must throw at once');
  if (problem !== undefined) throw new Error(problem);
}

/**
 * Detects a checker that returned a promise. A promise is refused because it settles later, when
 * the simulated cluster has already changed.
 *
 * @returns the error message, or undefined if the answer is not a promise.
 */
export function findLateness(answer: unknown, wanted: string): string | undefined {
  if (!(answer instanceof Promise)) return undefined;
  answer.catch(() => undefined);
  return `${wanted}; this one gives a promise`;
}
