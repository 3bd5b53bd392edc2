// A setup file. It hands the mutations that a test file has reached to the reporter.
import { afterAll } from 'vitest';

const reached = new Set<number>();
Object.assign(globalThis, { reachedMutations: reached });

// biome-ignore lint/correctness/noEmptyPattern: Vitest demands this pattern for a hook's context.
afterAll(({}, file) => {
  Object.assign(file.meta, { reached: [...reached] });
});
