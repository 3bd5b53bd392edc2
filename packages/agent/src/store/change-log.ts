import type { ByteString } from './byte-string.js';

/** The log begins anew after this many keys, so that no reader keeps more of them in memory. */
export const LOGGED_KEY_COUNT_MAX = 65_536;
/** The keys of a larger deletion by prefix are not listed. */
const DROPPED_COUNT_MAX = 256;

/** The keys that a commit has changed in one tree; undefined if they are too many to list. */
export interface TreeChange {
  readonly table: string;
  readonly keys: readonly ByteString[] | undefined;
}

/** The part of `TouchedKeys` that the log reads. */
interface CommittedKeys extends TreeChange {
  readonly keys: readonly ByteString[];
  readonly dropped?: readonly { readonly size: number; keys(): Iterable<ByteString> }[];
}

/** A place in the log. It refers only to later commits, so the log is freed behind its readers. */
export class ChangeCursor {
  /** Undefined at the end of the log. */
  changes: readonly TreeChange[] | 'lost' | undefined;
  next: ChangeCursor | undefined;

  /** All changes from here on; undefined if the log has lost some. */
  read(): readonly TreeChange[] | undefined {
    const all: TreeChange[] = [];
    for (let at: ChangeCursor | undefined = this; at?.changes !== undefined; at = at.next) {
      if (at.changes === 'lost') return undefined;
      all.push(...at.changes);
    }
    return all;
  }
}

/** The keys of the recent commits, for caches that update a result instead of computing it again. */
export class ChangeLog {
  #end: ChangeCursor = new ChangeCursor();
  #keyCount = 0;

  /** @returns the place before this commit. */
  append(touched: readonly CommittedKeys[]): ChangeCursor {
    const changes = touched.map(changeOf);
    const count = changes.reduce((sum, { keys }) => sum + (keys?.length ?? 1), 0);
    if (this.#keyCount + count > LOGGED_KEY_COUNT_MAX) {
      const lost = this.cut();
      if (count > LOGGED_KEY_COUNT_MAX) return lost;
    }
    this.#keyCount += count;
    const before = this.#end;
    this.#end = new ChangeCursor();
    before.changes = changes;
    before.next = this.#end;
    return before;
  }

  /** Tells all readers that they have missed a change. @returns the place of that change. */
  cut(): ChangeCursor {
    const lost = this.#end;
    lost.changes = 'lost';
    this.#end = new ChangeCursor();
    this.#keyCount = 0;
    return lost;
  }
}

/** The result must not refer to `dropped`, which keeps the deleted rows in memory. */
function changeOf(touched: CommittedKeys): TreeChange {
  const { table, keys, dropped = [] } = touched;
  if (dropped.length === 0) return touched;
  const count = dropped.reduce((sum, { size }) => sum + size, 0);
  if (count > DROPPED_COUNT_MAX) return { table, keys: undefined };
  return { table, keys: [...keys, ...dropped.flatMap((some) => [...some.keys()])] };
}
