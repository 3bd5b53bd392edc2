import { type Item, isSameValue, itemKinds } from '@konsul/replicator/core/internal';
import type { TreeEntry } from '@konsul/runtime/tree';
import type { ByteString } from '../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { policyDefinitionCodec, roleDefinitionCodec } from '../../access/acl/table.js';
import type { AcceptedWrite, Companion } from '../../global-kind.js';
import {
  changesOfEntry,
  fingerprintOf,
  nextSlot,
  presentNumber,
  stampOf,
  VALUE_BYTES_MAX,
} from './revisions.js';
import {
  type Change,
  changeCodec,
  changeKey,
  changeTable,
  HEAD_KEY,
  type HistoryHead,
  headCodec,
  headTable,
  historySizeTable,
  sizeOf,
} from './table.js';

/**
 * Limits on the history work for one write, since every server is blocked while it applies the
 * write.
 */
const KEPT_BYTES_MAX = 4_194_304;
const DROPPED_COUNT_MAX = 1000;

/** The kinds of items that have a history. Rollouts keep their own records. */
const RECORDED_KINDS: ReadonlySet<number> = new Set([
  itemKinds.kv,
  itemKinds.aclPolicy,
  itemKinds.aclRole,
  itemKinds.aclToken,
  itemKinds.caCert,
  itemKinds.intention,
  itemKinds.preparedQuery,
]);

type NamedCodec = Pick<Codec<{ readonly name: string }>, 'decode'>;

const namedCodecs: ReadonlyMap<number, NamedCodec> = new Map<number, NamedCodec>([
  [itemKinds.aclPolicy, policyDefinitionCodec],
  [itemKinds.aclRole, roleDefinitionCodec],
]);

const NO_BYTES = new Uint8Array(0);

/** The changes to record for a write, and the deletions of old changes that make room for them. */
export function recordChanges(
  transaction: StateTransaction,
  write: AcceptedWrite,
): readonly Companion[] {
  const isStamped = write.changes.has(HEAD_KEY);
  const head = isStamped ? headIn(write) : transaction.table(headTable).get(HEAD_KEY);
  if (head === undefined) return [];
  const room = new Room(transaction, head.bytesMax);
  for (const item of write.changes.values()) {
    if (item === undefined || !RECORDED_KINDS.has(item.kind)) continue;
    const { key } = item;
    const before = write.before.get(key)?.value;
    if (isSameValue(before, item.value)) continue;
    const changes = changesOfEntry(transaction.table(changeTable), key);
    room.add({
      ...stampOf(head),
      isStamped,
      key,
      slot: nextSlot(changes),
      revision: presentNumber(changes, before) + 1,
      name: nameOf(item, before),
      fingerprint: fingerprintOf(item.value),
      wasAbsent: before === undefined,
      isValueLost: false,
      replaced: before ?? NO_BYTES,
    });
  }
  return room.companions;
}

/**
 * Returns the history head that a write sets. Returns undefined if the write deletes the head,
 * which turns the history off.
 */
function headIn({ changes }: AcceptedWrite): HistoryHead | undefined {
  const bytes = changes.get(HEAD_KEY)?.value;
  const head = bytes && headCodec.decode(bytes);
  return head === undefined || isMalformed(head) ? undefined : head;
}

function nameOf({ kind, value }: Item, before: Uint8Array | undefined): string {
  const named = namedCodecs.get(kind)?.decode(value ?? before ?? NO_BYTES);
  return named === undefined || isMalformed(named) ? '' : named.name;
}

/** Fits the changes of one write into the size limit by dropping the oldest changes. */
class Room {
  readonly #transaction: StateTransaction;
  readonly #bytesMax: number;
  readonly #oldest: Iterator<TreeEntry<Change>>;
  /** The new bytes of each touched item; undefined: it is deleted. */
  readonly #items: Map<ByteString, Uint8Array | undefined> = new Map();
  #usedBytes: number;
  #keptBytes = 0;
  #droppedCount = 0;

  constructor(transaction: StateTransaction, bytesMax: number) {
    this.#transaction = transaction;
    this.#bytesMax = bytesMax;
    this.#oldest = transaction.table(changeTable).scanBy('age')[Symbol.iterator]();
    this.#usedBytes = transaction.table(historySizeTable).get('')?.bytes ?? 0;
  }

  get companions(): readonly Companion[] {
    return Array.from(this.#items, ([key, value]) => ({ key, value }));
  }

  /**
   * Adds a change. If it does not fit, it is recorded without the replaced value, or not at all.
   */
  add(change: Change): void {
    const key = changeKey(change);
    this.#drop(this.#transaction.table(changeTable).get(key));
    const { length } = change.replaced;
    // One value may take a quarter of the history at most, so that it cannot push out all others.
    const isSmall = length <= Math.min(VALUE_BYTES_MAX, this.#bytesMax / 4);
    const isKept = isSmall && this.#keptBytes + length <= KEPT_BYTES_MAX && this.#free(change);
    const added = isKept ? change : { ...change, replaced: NO_BYTES, isValueLost: length > 0 };
    if (!this.#free(added)) return;
    this.#items.set(key, changeCodec.encode(added));
    this.#usedBytes += sizeOf(added);
    this.#keptBytes += added.replaced.length;
  }

  /** Drops old changes until a new one fits. @returns whether it fits. */
  #free(change: Change): boolean {
    while (this.#usedBytes + sizeOf(change) > this.#bytesMax) {
      if (this.#droppedCount >= DROPPED_COUNT_MAX) return false;
      const next = this.#oldest.next();
      if (next.done === true) return false;
      this.#drop(next.value.value);
      this.#droppedCount += 1;
    }
    return true;
  }

  #drop(change: Change | undefined): void {
    if (change === undefined || this.#items.has(changeKey(change))) return;
    this.#items.set(changeKey(change), undefined);
    this.#usedBytes -= sizeOf(change);
  }
}
