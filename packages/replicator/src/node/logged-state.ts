import { type Codec, isMalformed } from '@konsul/rpc/protobuf';
import type { Cancel } from '@konsul/runtime';
import type { CommitResult, RoleCommand } from '../core/index.js';
import { isFit } from '../core/role/writing.js';
import { ReplicatorError, refuseOption } from '../errors.js';
import type { ReplicationTarget } from '../store.js';
import { commandCodec } from '../wire/command-codec.js';
import { roleCodec } from '../wire/role-codec.js';
import { MemoryState, type StoredData } from './memory-state.js';
import { callListener } from './store-view.js';

/** With base64, a piece stays well below the 1 MiB of a command of `@konsul/cluster`. */
const PIECE_BYTES = 384 * 1_024;
/** Deposed leaders leave unfinished commands behind. The oldest of more than these is dropped. */
const UNFINISHED_COUNT_MAX = 4;
const UNFIT: CommitResult = {
  refusal: 'unfit',
  reply: undefined,
  version: undefined,
  setAside: [],
};

/** A log entry of a `ReplicatedStore`: a command, or a piece of a large one. It is plain JSON. */
export interface StoreEntry {
  readonly id: string;
  readonly place: number;
  readonly count: number;
  readonly base64: string;
}

/** The state machine of a `ReplicatedStore`, in the form that `cluster.replicate` takes. */
export interface StoreMachine {
  /** Returns the entry's index, which `submit` must pass back. */
  apply(entry: StoreEntry, context: { readonly index: number }): number;
  /** Plain objects, Maps and Uint8Arrays, with the federation's secrets. Serialise it before the next `apply`. */
  snapshot(): unknown;
  restore(saved: unknown): void;
}

interface Saved {
  readonly datacenter: string;
  readonly role: Uint8Array;
  readonly data: StoredData;
  readonly unfinished: Map<string, StoreEntry[]>;
}

/** The state of a `ReplicatedStore`, as the log has made it so far. A replay passes through old values. */
export class LoggedState extends MemoryState implements ReplicationTarget {
  readonly machine: StoreMachine = {
    apply: (entry, { index }) => this.#apply(entry, index),
    snapshot: (): Saved => ({
      datacenter: this.datacenter,
      role: roleCodec.encode(this.state),
      data: this.data,
      unfinished: this.#unfinished,
    }),
    restore: (saved) => this.#restore(saved as Saved),
  };
  readonly #submit: (entry: StoreEntry) => Promise<number>;
  #unfinished: Map<string, StoreEntry[]> = new Map();
  /** Results by log index. They stay out of the log's answers, since set-aside items can be large. */
  readonly #results: Map<number, CommitResult> = new Map();
  #openCount = 0;
  #commitCount = 0;

  constructor(datacenter: string, submit: (entry: StoreEntry) => Promise<number>) {
    super(datacenter);
    this.#submit = submit;
  }

  /** An error of the listener becomes a warning. */
  override watch(listener: (keys: readonly string[]) => void): Cancel {
    return super.watch((keys) => callListener(listener, keys));
  }

  async commit(command: RoleCommand): Promise<CommitResult> {
    const { action } = command;
    // The encoding replaces half a character, so the reducer would write another key.
    if (action.type === 'write' && !action.operations.every(isFit)) return UNFIT;
    const bytes = Buffer.from(commandCodec.encode(command));
    // In the log, it would make `apply` throw on every server, and again at each start.
    if (isMalformed(commandCodec.decode(bytes))) return UNFIT;
    const count = Math.ceil(bytes.length / PIECE_BYTES);
    this.#commitCount += 1;
    const id = `${command.random}-${this.#commitCount}`;
    this.#openCount += 1;
    try {
      const pieces = Array.from({ length: count }, async (_, place) => {
        const base64 = bytes.toString('base64', place * PIECE_BYTES, (place + 1) * PIECE_BYTES);
        return await this.#submit({ id, place, count, base64 });
      });
      const index = Math.max(...(await Promise.all(pieces)));
      const result = this.#results.get(index);
      this.#results.delete(index);
      if (result !== undefined) return result;
      const text = 'this server has not applied the command; it may have lost the leadership';
      throw new ReplicatorError('UNREACHABLE', text);
    } finally {
      this.#openCount -= 1;
      if (this.#openCount === 0) this.#results.clear();
    }
  }

  #apply(entry: StoreEntry, index: number): number {
    const pieces = [...(this.#unfinished.get(entry.id) ?? []), entry];
    this.#unfinished.delete(entry.id);
    if (pieces.length < entry.count) {
      const [oldest = ''] = this.#unfinished.set(entry.id, pieces).keys();
      if (this.#unfinished.size > UNFINISHED_COUNT_MAX) this.#unfinished.delete(oldest);
      return index;
    }
    pieces.sort((one, other) => one.place - other.place);
    const bytes = Buffer.concat(pieces.map(({ base64 }) => Buffer.from(base64, 'base64')));
    const result = this.reduce(decode(commandCodec, new Uint8Array(bytes)), index);
    if (this.#openCount > 0) this.#results.set(index, result);
    return index;
  }

  #restore({ datacenter, role, data, unfinished }: Saved): void {
    if (datacenter !== this.datacenter) {
      refuseOption(`the snapshot belongs to "${datacenter}", not to "${this.datacenter}"`);
    }
    this.#unfinished = unfinished;
    this.replace(decode(roleCodec, role), data);
  }
}

function decode<Value>(codec: Codec<Value>, bytes: Uint8Array): Value {
  const value = codec.decode(bytes);
  if (isMalformed(value)) throw new Error(`the log cannot be read: ${value.reason}`);
  return value;
}
