import { isSameValue, type WriteOperation } from '@konsul/replicator/core/internal';
import type { AclDemand } from '../../../request/access-rule.js';
import { isFailure } from '../../../store/apply-entry.js';
import type { ByteString } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { problemOf } from '../../global/federation/replace-items.js';
import { isFederated } from '../../global/federation/table.js';
import type { GlobalKind } from '../../global-kind.js';
import type { Subject } from '../../global-rule.js';
import type { EntryType } from './entry-type.js';
import { typeAndName } from './entry-types.js';
import type { ShownRevision, UndoOutcome, UndoRequest } from './messages.js';
import { changesOfEntry, nextSlot, type Revision, revisionsOf } from './revisions.js';
import { type Change, changeKey, changeTable, HEAD_KEY, headTable } from './table.js';

const NOT_UNDONE: UndoOutcome = {
  isDone: false,
  restored: 0,
  isChanged: false,
  isPending: false,
  rolloutId: '',
};

/** The failure of an undo. */
export function cannotUndo(reason: string): CommandFailure {
  return commandFailure('INVALID', `Cannot undo: ${reason}`);
}

/**
 * The history of one global entry, read from one state. It ignores values that a rollout has only
 * staged in this datacenter.
 */
export class EntryHistory {
  readonly key: ByteString;
  readonly #state: State;
  readonly #type: EntryType;
  readonly #name: ByteString;
  readonly #changes: readonly Change[];
  readonly #kinds: readonly GlobalKind[];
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
    this.#changes = changesOfEntry(treeOf(state, changeTable), key);
    this.#kinds = globalKindsOf(state);
    this.#present = globalItemsOf(state).get(key)?.value;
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

  /** The number of the entry's present revision. */
  get presentNumber(): number {
    return this.#revisions[0]?.number ?? 0;
  }

  /**
   * The items on which an undo depends: the entry, and its next history slot. That slot shows whether
   * a missing entry was created and deleted again.
   */
  get subjects(): readonly Subject[] {
    const slot = changeKey({ key: this.key, slot: nextSlot(this.#changes) });
    return [
      { type: 'change', key: this.key },
      { type: 'read', key: slot },
    ];
  }

  /** Restores an earlier revision, in a transaction that begins at this history's state. */
  undo(
    transaction: StateTransaction,
    { to, expected }: Pick<UndoRequest, 'to' | 'expected'>,
    nowMs: number,
  ): UndoOutcome | CommandFailure {
    if (expected !== undefined && expected !== this.presentNumber) return NOT_UNDONE;
    const restored = to ?? this.presentNumber - 1;
    const revision = this.#revisions.find(({ number }) => number === restored);
    const reason = this.#problemOf(restored, revision);
    if (reason !== undefined) return cannotUndo(reason);
    const wanted = revision?.state === 'present' ? revision.value : undefined;
    const present = this.#present;
    const isChanged = !isSameValue(wanted, present);
    const result =
      isChanged && this.#type.restore(transaction, { key: this.key, present, wanted, nowMs });
    if (isFailure(result)) return cannotUndo(result.message);
    return { ...NOT_UNDONE, isDone: true, restored, isChanged };
  }

  #problemOf(number: number, revision: Revision | undefined): string | undefined {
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

  get #isRecording(): boolean {
    return isFederated(this.#state) && treeOf(this.#state, headTable).get(HEAD_KEY) !== undefined;
  }

  #isReadable(value: Uint8Array): boolean {
    return problemOf(this.#kinds, this.key, value) === undefined;
  }
}
