// Envoy and gRPC refuse all routes of a service if one has a pattern that RE2 cannot compile.
import { compilePattern } from '@konsul/runtime/core';

/** Unicode classes, `\C`, octal escapes and the flag `U`. RE2 has them, and `compilePattern` does not. */
const ONLY_IN_RE2 = /\\[pPC0]|\\[1-7][0-7]|\(\?[ims-]*U/;
/** The failures of `compilePattern` for a pattern's size. RE2 takes larger ones. */
const TOO_LARGE = /more than|too deep/;

/** Whether RE2 is certain to refuse a pattern. False for one that only RE2 itself can judge. */
export function isInvalidPattern(source: string): boolean {
  if (ONLY_IN_RE2.test(source)) return false;
  const compiled = compilePattern(source);
  return compiled.type === 'failure' && !TOO_LARGE.test(compiled.message);
}

/** Whether a part of a router has an invalid `PathRegex` or `Regex`. */
export function hasInvalidPattern(part: unknown): boolean {
  if (typeof part !== 'object' || part === null) return false;
  return Object.entries(part).some(([field, inner]) =>
    field === 'PathRegex' || field === 'Regex'
      ? typeof inner === 'string' && isInvalidPattern(inner)
      : field !== 'Destination' && hasInvalidPattern(inner),
  );
}
