import type { Rng } from './core/rng.js';

const BUFFERED_WORDS = 256;

/** Random numbers from the operating system, which are read in blocks. */
export function createSystemRng(): Rng {
  const words = new Uint32Array(BUFFERED_WORDS);
  let next = BUFFERED_WORDS;
  return {
    uint32(): number {
      if (next === BUFFERED_WORDS) {
        // Node loads the global `crypto` at its first use. An import would slow down every start.
        crypto.getRandomValues(words);
        next = 0;
      }
      const word = words[next] ?? 0;
      next += 1;
      return word;
    },
  };
}
