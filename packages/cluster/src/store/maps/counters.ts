// The calls of a map that only the adapters for rate limits and sessions need.

import type { CancelSignal, Clock } from '@konsul/runtime';
import type { WaitOptions } from '../../wait-options.js';
import type { StoreAccess } from '../access/store-access.js';
import { checkedKey } from '../api/limits.js';
import type { ReadOptions } from '../api/store.js';
import type { Row } from '../core/rows.js';
import type { KeyCalls } from './key-calls.js';

/** A registered symbol, since a program may load the store as an ES module and an adapter as CommonJS. */
const COUNTERS = Symbol.for('@konsul/cluster counters');

/** A number and the rest of its life, of one moment. */
export interface Counter {
  readonly count: number;
  readonly leftMs: number;
}

export interface Counters {
  readonly clock: Clock;
  /** Fires when `close` begins, which then waits a while for open writes. */
  readonly closing: CancelSignal;
  /** Makes `close` wait for a transaction, too. */
  readonly track: (write: Promise<unknown>) => void;
  /** Runs a write on behalf of many callers, which the lock of the present one must not fence. */
  readonly outsideLocks: <Result>(write: () => Result) => Result;
  /** Follows this process's earlier calls for the key. A client ignores `maxAgeMs`. */
  read(key: string, options: ReadOptions): Promise<Counter | undefined>;
  /** For a key that this process has just written: asks the leader only if no replica here has it. */
  readWritten(key: string, options: WaitOptions): Promise<Counter | undefined>;
}

export interface CounterParts {
  readonly closing: CancelSignal;
  /** Gives a living row of this process's replica. A client has none. */
  readonly peekRow?: (key: string) => Row | undefined;
}

/** Lets `countersIn` find the counters of a map. */
export function addCounters(
  map: object,
  space: string,
  parts: CounterParts &
    Pick<Counters, 'track'> & { readonly access: StoreAccess; readonly calls: KeyCalls },
): void {
  const { access, calls, closing, peekRow } = parts;
  const counterOf = (row: Row | undefined): Counter | undefined =>
    row && {
      count: Number(row.value),
      leftMs: Math.max(0, (row.endsAt ?? Infinity) - access.nowMs()),
    };
  const counters: Counters = {
    clock: access.host.clock,
    closing,
    track: parts.track,
    outsideLocks: (write) => access.fences.outside(write),
    async read(key, options) {
      const own = peekRow === undefined ? { timeoutMs: options.timeoutMs } : options;
      return counterOf(await access.onCall(calls.read(space + checkedKey(key), own)));
    },
    async readWritten(key, options) {
      const row = peekRow?.(space + key);
      return counterOf(row ?? (await access.onCall(access.readRow(space + key, options))));
    },
  };
  Object.assign(map, { [COUNTERS]: () => counters });
}

/** Undefined for a program's own imitation of a map. */
export function countersIn(map: object): Counters | undefined {
  return Reflect.get(map, COUNTERS)?.();
}
