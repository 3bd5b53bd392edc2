import type { AclPermissions } from '../access-rule.js';
import type { Call } from '../call.js';

/** An answer must be remembered until its caller's next query first wakes. */
const GENERATION_COUNT_MAX = 32_768;

/** A list that a caller has got. */
export interface GivenAnswer {
  readonly contentId: number;
  readonly index: number;
}

/**
 * Remembers which items this server has recently given with which index. It tells callers apart,
 * since one whose rights have changed had other items at that index.
 */
export class GivenAnswers {
  #newer = new Set<string>();
  #older = new Set<string>();

  add(call: Call, may: AclPermissions, answer: GivenAnswer): void {
    // A caller gives the index 1 to get an answer at once.
    if (answer.index <= 1) return;
    if (this.#newer.size >= GENERATION_COUNT_MAX) {
      this.#older = this.#newer;
      this.#newer = new Set();
    }
    this.#newer.add(keyOf(call, may, answer));
  }

  has(call: Call, may: AclPermissions, answer: GivenAnswer): boolean {
    const key = keyOf(call, may, answer);
    return this.#newer.has(key) || this.#older.has(key);
  }
}

function keyOf({ options }: Call, may: AclPermissions, { contentId, index }: GivenAnswer): string {
  return [contentId, index, may.bearer?.accessorId, options.route].join(' ');
}
