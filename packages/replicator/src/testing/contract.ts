import { drawId } from '../core/core-parts.js';
import type { CommitResult, GlobalWrite, RoleAction, WriteOperation } from '../core/index.js';
import type { ReplicationTarget } from '../store.js';

/** The time limit of a commit. */
const TIMEOUT_MS = 4_000;

/** One rule for every implementation of a store. */
export interface ContractCase {
  readonly name: string;
  /**
   * Throws if the store breaks the rule. Run it on a new, empty store of a datacenter named `dc1`.
   */
  readonly run: (store: ReplicationTarget) => Promise<void>;
}

/**
 * A counter that stands in for random numbers: the test cases only need values that never repeat.
 */
let drawn = 0;
const counter = { uint32: (): number => (drawn += 1) };

/** Commits an action, but waits only for a limited time. */
export function commit(store: ReplicationTarget, action: RoleAction): Promise<CommitResult> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const tooLate = new Promise<never>((_, reject) => {
    const error = new Error(`commit of ${action.type} did not settle in ${TIMEOUT_MS} ms`);
    timer = setTimeout(() => reject(error), TIMEOUT_MS);
  });
  const committed = store.commit({ action, random: drawId(counter), pool: ['dc1'] });
  return Promise.race([committed, tooLate]).finally(() => clearTimeout(timer));
}

/** Makes the store's datacenter a primary. */
export async function found(store: ReplicationTarget): Promise<void> {
  await commit(store, { type: 'found', secret: drawId(counter) });
}

export function write(
  store: ReplicationTarget,
  operations: readonly WriteOperation[],
  parts: Partial<GlobalWrite> = {},
): Promise<CommitResult> {
  return commit(store, { type: 'write', claim: undefined, id: undefined, operations, ...parts });
}

export function set(key: string, text: string): WriteOperation {
  return { type: 'set', key, kind: 0, value: bytesOf(text) };
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** The value of an item as text, or undefined if the item does not exist or is deleted. */
export function textOf(store: ReplicationTarget, key: string): string | undefined {
  const value = store.get(key)?.value;
  return value === undefined ? undefined : new TextDecoder().decode(value);
}
