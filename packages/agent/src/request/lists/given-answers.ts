import type { AclPermissions } from '../access-rule.js';
import type { Call } from '../call.js';
import { hashOf, latin1 } from './wire.js';

/** An answer must be remembered until its caller's next query first wakes. */
const GENERATION_COUNT_MAX = 32_768;
/** A caller has got different items with one index, since its rights have changed. */
const AMBIGUOUS = -1;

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
  #newer = new Map<string, number>();
  #older = new Map<string, number>();

  add(call: Call, may: AclPermissions, answer: GivenAnswer): void {
    // A caller gives the index 1 to get an answer at once.
    if (answer.index <= 1) return;
    if (this.#newer.size >= GENERATION_COUNT_MAX) {
      this.#older = this.#newer;
      this.#newer = new Map();
    }
    const key = keyOf(call, may, answer.index);
    const isSame = (this.#find(key) ?? answer.contentId) === answer.contentId;
    this.#newer.set(key, isSame ? answer.contentId : AMBIGUOUS);
  }

  has(call: Call, may: AclPermissions, { contentId, index }: GivenAnswer): boolean {
    return this.#find(keyOf(call, may, index)) === contentId;
  }

  #find(key: string): number | undefined {
    return this.#newer.get(key) ?? this.#older.get(key);
  }
}

function keyOf({ endpoint, options, body }: Call, may: AclPermissions, index: number): string {
  return hashOf(
    [endpoint.name, index, may.bearer?.accessorId, options.route, latin1(body)].join(' '),
  );
}
