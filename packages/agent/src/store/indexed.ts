/** The Raft log indexes at which an object was created and last changed. */
export interface Indexed {
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/**
 * Like `{ ...base, ...more }`; use it for the rows of large tables. On Node 20, each object whose
 * literal begins with a spread and then adds a field gets a hidden class of its own. That triples
 * its size, and slows down all code that reads it.
 */
export function withFields<Base extends object, More extends object>(
  base: Base,
  more: More,
): Base & More {
  return Object.assign({}, base, more);
}
