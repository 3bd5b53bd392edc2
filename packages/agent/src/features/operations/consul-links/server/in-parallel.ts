/**
 * Runs tasks in their order, at most `countMax` at a time. After a failure it starts no further one,
 * and rejects when the running ones have ended.
 */
export async function inParallel(
  tasks: readonly (() => Promise<void>)[],
  countMax: number,
): Promise<void> {
  const failures: unknown[] = [];
  const waiting = tasks.values();
  const work = async (): Promise<void> => {
    for (const task of waiting) {
      if (failures.length > 0) return;
      await task().catch((error: unknown) => failures.push(error));
    }
  };
  await Promise.all(Array.from({ length: Math.min(countMax, tasks.length) }, work));
  if (failures.length > 0) throw failures[0];
}
