import { invariant } from './invariant.js';

/** A source of random numbers. A core must not use any other. */
export interface Rng {
  /** A uniformly distributed integer in [0, 2^32). */
  uint32(): number;
}

/**
 * A small and fast generator. The same seed gives the same numbers in every release.
 * Never use it for secrets.
 *
 * Source: xoshiro128** by Blackman and Vigna, seeded with splitmix32.
 */
export function seededRng(seed: number): Rng {
  let mix = seed >>> 0;
  const splitmix32 = (): number => {
    mix = (mix + 0x9e3779b9) >>> 0;
    let z = mix;
    z = Math.imul(z ^ (z >>> 16), 0x85ebca6b);
    z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
    return (z ^ (z >>> 16)) >>> 0;
  };
  let a = splitmix32();
  let b = splitmix32();
  let c = splitmix32();
  let d = splitmix32();
  return {
    uint32(): number {
      const product = Math.imul(b, 5);
      const result = Math.imul((product << 7) | (product >>> 25), 9) >>> 0;
      const shifted = b << 9;
      c ^= a;
      d ^= b;
      b ^= c;
      a ^= d;
      c ^= shifted;
      d = (d << 11) | (d >>> 21);
      return result;
    },
  };
}

/** A uniformly distributed number in [0, 1) with 53 random bits. */
export function randomRatio(rng: Rng): number {
  const high = rng.uint32() >>> 5;
  const low = rng.uint32() >>> 6;
  return (high * 0x4000000 + low) / 0x20000000000000;
}

/** A uniformly distributed integer in [0, bound). `bound` is 1 to 2^32. */
export function randomBelow(rng: Rng, bound: number): number {
  const isInRange = Number.isInteger(bound) && bound >= 1 && bound <= 2 ** 32;
  if (!isInRange) invariant(false, `bound ${bound} out of range`);
  const limit = 2 ** 32 - (2 ** 32 % bound);
  let value = rng.uint32();
  while (value >= limit) value = rng.uint32();
  return value % bound;
}

/** A uniformly distributed number in [min, max). */
export function randomBetween(rng: Rng, min: number, max: number): number {
  return min + randomRatio(rng) * (max - min);
}

/** A random element, or undefined if the list is empty. */
export function pick<T>(rng: Rng, items: readonly T[]): T | undefined {
  return items.length === 0 ? undefined : items[randomBelow(rng, items.length)];
}

/** A shuffled copy (Fisher and Yates). */
export function shuffle<T>(rng: Rng, items: readonly T[]): T[] {
  const shuffled = [...items];
  for (let index = shuffled.length - 1; index > 0; index -= 1) {
    const other = randomBelow(rng, index + 1);
    const held = shuffled[index] as T;
    shuffled[index] = shuffled[other] as T;
    shuffled[other] = held;
  }
  return shuffled;
}

/** A UUID of version 4. It is as unpredictable as the generator. */
export function randomUuid(rng: Rng): string {
  const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
  const first = hex(rng.uint32());
  const versioned = hex((rng.uint32() & 0xffff0fff) | 0x4000);
  const varied = hex((rng.uint32() & 0x3fffffff) | 0x80000000);
  const middle = [versioned.slice(0, 4), versioned.slice(4), varied.slice(0, 4), varied.slice(4)];
  return `${first}-${middle.join('-')}${hex(rng.uint32())}`;
}
