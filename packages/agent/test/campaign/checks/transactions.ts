import { type Call, isDone } from '../call.js';
import { LOSSES, type Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';
import { SHOWS_WHOLE } from './promises.js';

/** Pair 3 has the keys `left/3` and `right/3`, which every transaction changes together. */
export const PREFIX = 'global/transactions/';

export interface Transaction {
  /** The pairs that it sets to its name. */
  readonly pairs: readonly number[];
  readonly call: Call;
}

/** The keys of all pairs in one state of a datacenter. */
export interface View {
  readonly keys: ReadonlyMap<string, string>;
  /** Empty for the state at the end. */
  readonly calls: readonly Call[];
}

/** Checks that a view has each transaction whole or not at all. */
export function checkView(
  { keys, calls }: View,
  transactions: ReadonlyMap<string, Transaction>,
  timeline: Timeline,
): readonly Violation[] {
  const broken = (detail: string, ...writes: readonly (Transaction | undefined)[]) => [
    {
      promise: SHOWS_WHOLE,
      detail,
      calls: [...writes.flatMap((one) => one?.call ?? []), ...calls],
    },
  ];
  const names = new Map<number, string>();
  for (const key of keys.keys()) {
    const pair = key.startsWith(PREFIX) ? /\/(?:left|right)\/(\d+)$/.exec(key)?.[1] : undefined;
    if (pair === undefined) continue;
    const [left, right] = ['left', 'right'].map((side) => keys.get(`${PREFIX}${side}/${pair}`));
    if (left === undefined || left !== right) {
      const writes = [left, right].map((name) => transactions.get(name ?? ''));
      return broken(`pair ${pair} is ${left ?? 'missing'} and ${right ?? 'missing'}`, ...writes);
    }
    names.set(Number(pair), left);
  }
  // A promotion may unite two primaries, and a restored one may unite its backup with the others.
  if (timeline.of(['promote', ...LOSSES]).length > 0) return [];
  for (const name of new Set(names.values())) {
    const shown = transactions.get(name);
    for (const pair of shown?.pairs ?? []) {
      const other = transactions.get(names.get(pair) ?? '');
      if (shown === undefined || other === undefined || !isDone(other.call)) continue;
      if (other.call.returnedAtMs >= shown.call.calledAtMs) continue;
      return broken(`${name} shows, but pair ${pair} has an older value`, other, shown);
    }
  }
  return [];
}
