import type { Rng } from '@konsul/runtime';

/** 128 random bits as text. */
export function randomName(rng: Rng): string {
  return Array.from({ length: 4 }, () => rng.uint32().toString(36)).join('-');
}
