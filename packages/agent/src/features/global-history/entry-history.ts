import { isSameValue, type WriteOperation } from '@konsul/replicator/core';
import type { AclDemand } from '../../request/access-rule.js';
import { isFailure } from '../../store/apply-entry.js';
import type { ByteString } from '../../store/byte-string.js';
import { type State, treeOf } from '../../store/state.js';
import { GlobalItems, stateReader } from '../federation/global-items.js';
import { checkOf } from '../federation/global-writes.js';
import { globalKinds } from '../federation/kinds.js';
import { objectionTo } from '../federation/replace-items.js';
import { isFederated } from '../federation/table.js';
import type { EntryType } from './entry-type.js';
import { typeAndName } from './entry-types.js';
import type { ShownRevision, UndoRequest } from './messages.js';
import { changesOfEntry, nextSlot, type Revision, revisionsOf } from './revisions.js';
import { type Change, changeKey, changeTable, HEAD_KEY, headTable } from './table.js';

/** The result of planning an undo. */
export type UndoPlan =
  | {
      readonly type: 'write';
      readonly restored: number;
      readonly operations: readonly WriteOperation[];
    }
  /** The entry is no longer at the revision that the caller saw. */
  | { readonly type: 'conflict' }
  | { readonly type: 'refused'; readonly reason: string };

/**
 * The history of one global entry, read from one state. It ignores values that a rollout has only
 * staged in this datacenter.
 */
export class EntryHistory {
  readonly key: ByteString;
  readonly #state: State;
  readonly #type: EntryType;
  readonly #name: ByteString;
  readonly #items: GlobalItems;
  readonly #changes: readonly Change[];
  readonly #present: Uint8Array | undefined;
  readonly #revisions: readonly Revision[];

  /** @param text - the entry as a user names it. */
  constructor(state: State, text: ByteString) {
    const { type, name } = typeAndName(text);
    const key = type.keyOf(name, state);
    this.key = key;
    this.#state = state;
    this.#type = type;
    this.#name = name;
    this.#items = new GlobalItems(globalKinds, stateReader(state));
    this.#changes = changesOfEntry(treeOf(state, changeTable), key);
    this.#present = this.#items.get(key)?.value;
    // Hide values that this release cannot decode, such as those of a later release: their secrets
    // could not be redacted.
    this.#revisions = revisionsOf(this.#changes, this.#present).map((revision) =>
      revision.state === 'present' && !this.#isReadable(revision.value)
        ? { ...revision, state: 'unknown', value: new Uint8Array(0) }
        : revision,
    );
  }

  /** The rights needed to read the history. */
  get readDemands(): readonly AclDemand[] {
    const known = this.#revisions.filter(({ state }) => state === 'present');
    return this.#type.readDemands(
      this.#name,
      known.map(({ value }) => value),
    );
  }

  /** A sample write to the entry. It is used only to work out which rights a write needs. */
  get someWrite(): WriteOperation {
    const { key } = this;
    const value = this.#revisions.find(({ state }) => state === 'present')?.value;
    return value === undefined ? { type: 'delete', key } : { type: 'set', key, kind: 0, value };
  }

  /** The revisions without secrets, newest first; none if the entry is unknown. */
  get shown(): readonly ShownRevision[] {
    if (this.#present === undefined && this.#changes.length === 0) return [];
    const isRecording = this.#isRecording;
    return this.#revisions.map(({ value, ...revision }, place) => ({
      ...revision,
      key: this.key,
      isCurrent: place === 0,
      isRecording,
      value: revision.state === 'present' ? (this.#type.redact?.(value) ?? value) : value,
    }));
  }

  /** Plans to restore an earlier revision. The primary refuses the writes if the entry has changed. */
  planUndo({ to, expected }: Pick<UndoRequest, 'to' | 'expected'>, nowMs: number): UndoPlan {
    const presentNumber = this.#revisions[0]?.number ?? 0;
    if (expected !== undefined && expected !== presentNumber) return { type: 'conflict' };
    const restored = to ?? presentNumber - 1;
    const revision = this.#revisions.find(({ number }) => number === restored);
    const reason = this.#objectionTo(restored, revision);
    if (reason !== undefined) return { type: 'refused', reason };
    const wanted = revision?.state === 'present' ? revision.value : undefined;
    const present = this.#present;
    if (isSameValue(wanted, present)) return { type: 'write', restored, operations: [] };
    const writes = this.#type.restore({
      state: this.#state,
      key: this.key,
      present,
      wanted,
      nowMs,
    });
    if (isFailure(writes)) return { type: 'refused', reason: writes.message };
    return { type: 'write', restored, operations: [...this.#stillDeleted(), ...(writes ?? [])] };
  }

  #objectionTo(number: number, revision: Revision | undefined): string | undefined {
    if (!isFederated(this.#state)) return 'this datacenter belongs to no federation';
    if (this.#changes.length === 0) {
      return this.#isRecording
        ? 'the history holds no change of this entry'
        : 'the history is off; see global_data.history';
    }
    if (this.#present !== undefined && !this.#isReadable(this.#present)) {
      return 'a later release has written the present value';
    }
    if (revision !== undefined && revision.state !== 'unknown') return undefined;
    const known = this.#revisions.slice(1).filter(({ state }) => state !== 'unknown');
    const choice = known.map((one) => one.number).join(', ') || 'none';
    return `the history does not hold the value of revision ${number}; it holds: ${choice}`;
  }

  /**
   * Returns an extra condition for restoring a deleted entry. Checking that the entry is absent is
   * not enough, since somebody may have created and deleted it again. That would have written the
   * entry's next history slot, so check that this slot is unchanged.
   */
  #stillDeleted(): readonly WriteOperation[] {
    if (this.#present !== undefined) return [];
    const key = changeKey({ key: this.key, slot: nextSlot(this.#changes) });
    return [checkOf(this.#items, key)];
  }

  get #isRecording(): boolean {
    return isFederated(this.#state) && treeOf(this.#state, headTable).get(HEAD_KEY) !== undefined;
  }

  #isReadable(value: Uint8Array): boolean {
    return objectionTo(globalKinds, this.key, value) === undefined;
  }
}
