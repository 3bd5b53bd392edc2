import { describeCall } from './call.js';
import type { Violation } from './workload.js';

const CALLS_SHOWN_MAX = 8;

/** Each broken promise once, with the calls of its first case. */
export function describeViolations(violations: readonly Violation[]): string {
  const firsts = violations.filter(
    ({ promise }, at) => violations.findIndex((one) => one.promise === promise) === at,
  );
  return firsts
    .flatMap(({ promise, detail, calls }) => [
      `BROKEN: ${promise}: ${detail}`,
      ...calls.slice(0, CALLS_SHOWN_MAX).map((call) => `  ${describeCall(call)}`),
    ])
    .join('\n');
}
