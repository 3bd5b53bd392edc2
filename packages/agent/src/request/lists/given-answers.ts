import type { AclPermissions } from '../access-rule.js';
import { seesAll } from '../cache/audiences.js';
import type { Call } from '../call.js';
import type { ChunkedList } from './chunked-list.js';
import { rightsKeyOf } from './rights-key.js';
import { hashOf, latin1 } from './wire.js';

/** An answer must be remembered until its caller's next query first wakes. */
const GENERATION_COUNT_MAX = 32_768;
/** A caller may have got different items with one index, since its rights may have changed. */
const AMBIGUOUS = '';

/** A list that a caller has got. */
interface GivenAnswer {
  readonly list: Pick<ChunkedList, 'contentId' | 'hidden'>;
  readonly index: number;
}

/**
 * Remembers which items this server has recently given with which index. It tells callers apart,
 * since one whose rights have changed had other items at that index. Callers that see all count as
 * one, since most of them get their answers from the HTTP cache.
 */
export class GivenAnswers {
  #newer = new Map<string, string>();
  #older = new Map<string, string>();

  add(call: Call, may: AclPermissions, answer: GivenAnswer): void {
    // A caller gives the index 1 to get an answer at once.
    if (answer.index <= 1) return;
    if (this.#newer.size >= GENERATION_COUNT_MAX) {
      this.#older = this.#newer;
      this.#newer = new Map();
    }
    const { key, content } = recordOf(call, may, answer);
    this.#newer.set(key, (this.#find(key) ?? content) === content ? content : AMBIGUOUS);
  }

  has(call: Call, may: AclPermissions, answer: GivenAnswer): boolean {
    const { key, content } = recordOf(call, may, answer);
    return content !== AMBIGUOUS && this.#find(key) === content;
  }

  #find(key: string): string | undefined {
    return this.#newer.get(key) ?? this.#older.get(key);
  }
}

function recordOf(
  call: Call,
  may: AclPermissions,
  answer: GivenAnswer,
): { readonly key: string; readonly content: string } {
  return seesAll(call, may)
    ? { key: keyOf(call, '*', answer.index), content: hashOf(String(answer.list.contentId)) }
    : { key: keyOf(call, may.bearer?.accessorId, answer.index), content: contentOf(answer, may) };
}

/** Includes the rights, since with other ones the caller may have got an answer that was not remembered. */
function contentOf({ list }: GivenAnswer, may: AclPermissions): string {
  const rights = rightsKeyOf(may);
  if (rights === undefined && list.hidden !== undefined) return AMBIGUOUS;
  return hashOf(`${rights} ${list.contentId}`);
}

function keyOf(
  { endpoint, options, body }: Call,
  caller: string | undefined,
  index: number,
): string {
  return hashOf([endpoint.name, index, caller, options.route, latin1(body)].join(' '));
}
