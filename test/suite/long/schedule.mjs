// Chooses the long tests that run within a time budget.

/** Sorts by the time of the last pass, so a test that fails or is stopped keeps its place. */
export function longestWaitingFirst(commands, history) {
  const passedAtMs = (command) => history[command]?.passedAtMs ?? 0;
  return [...commands].sort((one, other) => passedAtMs(one) - passedAtMs(other));
}

/** Leaves out a test that is known not to fit: it would use up every budget, and never pass. */
export async function runWithinBudget({ commands, history, budgetMs }, { nowMs, run, record }) {
  const endMs = nowMs() + budgetMs;
  const results = [];
  for (const command of longestWaitingFirst(commands, history)) {
    const [startMs, last] = [nowMs(), history[command]];
    if (startMs + (last?.durationMs ?? 0) >= endMs) continue;
    const outcome = await run(command, endMs - startMs);
    const durationMs = nowMs() - startMs;
    record(command, { ...last, durationMs, ...(outcome === 'passed' && { passedAtMs: nowMs() }) });
    results.push({ command, outcome, durationMs });
  }
  return results;
}
