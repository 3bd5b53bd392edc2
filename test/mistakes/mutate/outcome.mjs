/** Judges the run of a mutation's test files, all of which pass without it. */
export function outcomeOf({ results, isTimedOut, exitCode, stderr }, testCount, reachingCount) {
  const failed = results.find(({ failure }) => failure !== undefined);
  if (failed !== undefined) {
    const [reason] = failed.failure.split('\n');
    return { kind: 'found', detail: failed.test ? `${failed.test}: ${reason}` : reason };
  }
  if (isTimedOut)
    return { kind: 'timeout', detail: `${results.length} of ${testCount} files ended in time` };
  if (exitCode !== 0) return { kind: 'ERROR', detail: `Vitest has failed: ${stderr.trim()}` };
  return { kind: 'SURVIVED', detail: `ran ${testCount} of ${reachingCount} files that reach it` };
}
