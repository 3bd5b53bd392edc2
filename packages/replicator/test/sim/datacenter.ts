import type { Rng } from '@konsul/runtime';
import { drawId } from '../../src/core/core-parts.js';
import {
  type CommitResult,
  type DifferenceSize,
  emptyRoleState,
  type Item,
  ItemIndex,
  type ReplicatorConfig,
  ReplicatorCore,
  type ReplicatorEffect,
  type ReplicatorInput,
  type ReplicatorStore,
  type RequestMessage,
  type ResponseMessage,
  type RoleAction,
  type RoleCommand,
  type RoleOutcome,
  type RoleState,
  type RunHistory,
  type reduceRole,
} from '../../src/core/index.js';

/** The replicated state of one simulated datacenter. It is replaced as a whole, never modified. */
export interface Data {
  readonly index: number;
  readonly role: RoleState;
  readonly items: ReadonlyMap<string, Item>;
  /** The local index at which each key last changed; clients see it as the ModifyIndex. */
  readonly modified: ReadonlyMap<string, number>;
  readonly writes: ReadonlySet<string>;
  /**
   * The numbers of all writes that led to this state. Only the `Judge`, which checks the
   * invariants, uses them.
   */
  readonly known: ReadonlySet<number>;
  /** Like `known`, but also with the writes of sources that this state has copied only in part. */
  readonly glimpsed: ReadonlySet<number>;
}

export const emptyData: Data = {
  index: 0,
  role: emptyRoleState,
  items: new Map(),
  modified: new Map(),
  writes: new Set(),
  known: new Set(),
  glimpsed: new Set(),
};

/**
 * The state of a source when it answered a pull. The `Judge` compares the requester's state with
 * it.
 */
export interface Truth {
  readonly from: string;
  readonly data: Data;
}

export interface Proposal {
  readonly command: RoleCommand;
  /** The id under which the core expects this command's result. */
  readonly commandId: number | undefined;
  /**
   * The number of the client's write. For compare-and-set, `was` is the number of the write whose
   * value the client had read.
   */
  readonly write: { readonly number: number; readonly was: number | undefined } | undefined;
  readonly truth: Truth | undefined;
}

export interface Committed {
  readonly proposal: Proposal;
  readonly before: Data;
  readonly after: Data;
  readonly outcome: RoleOutcome;
}

export interface DatacenterOptions {
  readonly name: string;
  readonly rng: Rng;
  readonly config: ReplicatorConfig;
  readonly reduce: typeof reduceRole;
  /** The maximum number of items that one command may name; see `RoleContext.namedMax`. */
  readonly namedMax: number | undefined;
  readonly wholeMax: DifferenceSize | undefined;
  readonly execute: (effect: ReplicatorEffect, truth: Truth | undefined) => void;
}

/** The last value that a client read; `modified` is its ModifyIndex. */
export interface Read {
  readonly key: string;
  readonly value: number | undefined;
  readonly modified: number | undefined;
}

/** One datacenter: a replicated state, a log of proposals, and the leader's core. */
export class Datacenter {
  readonly name: string;
  data: Data = emptyData;
  queue: Proposal[] = [];
  /**
   * The set-aside items. The list survives a rollback of the state, because operators keep it
   * elsewhere.
   */
  readonly setAside: (number | string)[] = [];
  core: ReplicatorCore;
  /**
   * A deposed Raft leader that does not know it yet. It answers from its old state and commits
   * nothing.
   */
  former: { readonly core: ReplicatorCore; readonly data: Data } | undefined;
  backup: Data | undefined;
  lastRead: Read | undefined;
  readonly #options: DatacenterOptions;
  /** The states that a leader has pinned. Each write makes a new history. */
  readonly #pinned = new WeakMap<RunHistory, Data>();

  constructor(options: DatacenterOptions) {
    this.name = options.name;
    this.#options = options;
    this.core = this.#lead(() => this.data);
  }

  /** Replaces the leader. The new one knows only the replicated state. */
  elect(pool: readonly string[]): void {
    const { data } = this;
    this.former = { core: this.#lead(() => data), data };
    this.core = this.#lead(() => this.data);
    this.core.step({ type: 'pool', datacenters: pool }, 0);
  }

  step(input: ReplicatorInput, nowMs: number, truth?: Truth): void {
    const core = this.core;
    for (const effect of core.step(input, nowMs)) this.#options.execute(effect, truth);
    for (const effect of core.flush(nowMs)) this.#options.execute(effect, truth);
  }

  /**
   * Sends a request to the former leader.
   *
   * @returns its answer, if it can give one without a commit.
   */
  askFormer(
    from: string,
    message: RequestMessage,
    nowMs: number,
  ): { readonly message: ResponseMessage | undefined; readonly truth: Truth } | undefined {
    if (this.former === undefined) return undefined;
    const { core, data } = this.former;
    const effects = core.step({ type: 'request', requestId: 1, from, message }, nowMs);
    const answer = effects.find((effect) => effect.type === 'respond');
    return answer && { message: answer.message, truth: { from: this.name, data } };
  }

  /** The state that an answer comes from: the present one, or a pinned one. */
  sourceOf(message: ResponseMessage | undefined): Data {
    if (message?.type !== 'answer' || message.line === this.data.role.line) return this.data;
    return this.#pinned.get(message.line) ?? this.data;
  }

  propose(
    action: RoleAction,
    parts: Partial<Proposal> & { readonly pool: readonly string[] },
  ): void {
    const command = { action, random: drawId(this.#options.rng), pool: parts.pool };
    this.queue.push({
      command,
      commandId: undefined,
      write: parts.write,
      truth: undefined,
    });
  }

  /** Commits the oldest proposal. */
  commitNext(): Committed | undefined {
    const proposal = this.queue.shift();
    if (proposal === undefined) return undefined;
    const before = this.data;
    const index = before.index + 1;
    const outcome = this.#options.reduce(before.role, proposal.command, {
      datacenter: this.name,
      index,
      items: readerOf(() => before),
      isKnownWrite: (id) => before.writes.has(id),
      namedMax: this.#options.namedMax,
    });
    this.data = applyOutcome({ ...before, index }, outcome);
    return { proposal, before, after: this.data, outcome };
  }

  #lead(data: () => Data): ReplicatorCore {
    const index = new ItemIndex();
    for (const [key, item] of data().items) index.refresh(key, item);
    const reader = readerOf(data);
    const store: ReplicatorStore = {
      ...reader,
      get state(): RoleState {
        return data().role;
      },
      namedMax: this.#options.namedMax,
      wholeMax: this.#options.wholeMax,
      snapshot: () => {
        const pinned = data();
        this.#pinned.set(pinned.role.line, pinned);
        return pinned.items;
      },
    };
    const { name, rng, config } = this.#options;
    return new ReplicatorCore({ datacenter: name, store, index, config, rng });
  }
}

function readerOf(data: () => Data): {
  get(key: string): Item | undefined;
  items(): Iterable<Item>;
} {
  return { get: (key) => data().items.get(key), items: () => data().items.values() };
}

function applyOutcome(data: Data, outcome: RoleOutcome): Data {
  const items = new Map(data.items);
  const modified = new Map(data.modified);
  for (const prefix of outcome.cleared) {
    for (const key of items.keys()) if (key.startsWith(prefix)) items.delete(key);
  }
  for (const [key, item] of outcome.changes) {
    if (item === undefined) items.delete(key);
    else items.set(key, item);
    modified.set(key, data.index);
  }
  const { origin } = outcome.state;
  if (origin !== undefined && origin !== data.role.origin) {
    for (const [key, item] of items) {
      if (item.version.run === '') items.set(key, { ...item, version: origin });
    }
  }
  const { writeId } = outcome;
  const writes = writeId === undefined ? data.writes : new Set([...data.writes, writeId]);
  return { ...data, role: outcome.state, items, modified, writes };
}

export function resultOf(outcome: RoleOutcome): CommitResult {
  const { refusal, reply, version, setAside } = outcome;
  return { refusal, reply, version, setAside };
}

/** The number of the write in an item's value, by which the judge recognises it. */
export function numberOf(item: Item | undefined): number | undefined {
  return item?.value === undefined ? undefined : Number(new TextDecoder().decode(item.value));
}

export function bytesOf(number: number): Uint8Array {
  return new TextEncoder().encode(String(number));
}
