import type { QueryAnswer, State } from '../../store/state.js';
import type { CancelWatch, WaitableWatchSet } from '../../store/watch-set.js';
import type { Authorizer } from '../authorizer.js';
import type { Call } from '../call.js';
import type { ReadEndpoint } from '../endpoint.js';
import type { ServerRole } from '../server-role.js';
import { Validity } from './cache-validator.js';

/** The measured memory of a tracked answer without its keys and prefixes, and that of each of those. */
const WATCH_BYTES = 500;
const POSITION_BYTES = 200;

/** Watches everything in a server's state that one answer depends on. */
export class ReadWatch {
  readonly validity: Validity = new Validity();
  /** When the caller's token expires, in milliseconds since 1970; Infinity: never. */
  readonly expiresAtWallMs: number;
  /** An estimate of the memory that the watch takes. */
  readonly bytes: number;
  readonly #cancelContent: CancelWatch;
  readonly #cancelIndex: CancelWatch | undefined;

  constructor(
    content: WaitableWatchSet,
    index: WaitableWatchSet | undefined,
    expiresAtWallMs: number,
  ) {
    this.expiresAtWallMs = expiresAtWallMs;
    this.bytes = WATCH_BYTES + POSITION_BYTES * ((content.size ?? 0) + (index?.size ?? 0));
    this.#cancelIndex = index?.onFire(() => this.validity.report('outdated'));
    this.#cancelContent = content.onFire(() => {
      this.#cancelIndex?.();
      this.validity.report('changed');
    });
  }

  release(): void {
    this.#cancelContent();
    this.#cancelIndex?.();
    this.validity.report('changed');
  }
}

/** The result of a read, and the watch on it, which the receiver must release. */
export interface WatchedRead extends QueryAnswer<unknown> {
  readonly state: State;
  readonly watch: ReadWatch;
}

/**
 * Reads from this server's state, and watches the data that was read and the caller's rights. Call
 * it in the same step in which the rights were checked, so that both come from one state.
 */
export function readWatched(
  endpoint: ReadEndpoint<unknown, unknown>,
  { request, options }: Call,
  { role, watchRights }: { role: ServerRole; watchRights: NonNullable<Authorizer['watchRights']> },
): WatchedRead {
  const { state } = role;
  const content = role.createWatchSet('cache');
  let ofIndex: WaitableWatchSet | undefined;
  // Find out whether the endpoint reads the last-change index of a whole table, and watch such
  // tables in a separate watch set. The endpoint's own watches omit them, since blocking queries
  // must not wake for every write to the table.
  const tableIndexes = new Proxy(state.tableIndexes, {
    get(indexes, table: string): number | undefined {
      ofIndex ??= role.createWatchSet('cache');
      ofIndex.addPrefix(table, '');
      return indexes[table];
    },
  });
  const { index, value } = endpoint.read({ ...state, tableIndexes }, request, content);
  const expiresAtWallMs = watchRights(options.token, content);
  return { index, value, state, watch: new ReadWatch(content, ofIndex, expiresAtWallMs) };
}
