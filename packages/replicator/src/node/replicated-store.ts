import { option } from '@konsul/runtime/internal';
import type { RoleState, SetAside } from '../core/index.js';
import { refuseOption } from '../errors.js';
import type { ReplicationTarget } from '../store.js';
import { LoggedState, type StoreEntry, type StoreMachine } from './logged-state.js';
import { GatedView, type StoreView } from './store-view.js';

const targets = new WeakMap<object, ReplicationTarget>();

/** The replicator's way to a store's data, which the view does not hide from it. */
export function targetOf(store: ReplicationTarget | ReplicatedStore): ReplicationTarget {
  return targets.get(store) ?? (store as ReplicationTarget);
}

/**
 * A store in memory that your log makes persistent, and equal on all servers of a datacenter. Large
 * commands are split into entries of about 512 KiB. Applications read `view`, on any server.
 *
 * @example
 * ```ts
 * const store: ReplicatedStore = new ReplicatedStore('oslo', (entry) => group.submit(entry));
 * const group = await cluster.replicate({ directory, expect: 3, machine: store.machine });
 * await group.read(() => store.markReplayed());
 * ```
 */
export class ReplicatedStore {
  readonly datacenter: string;
  readonly machine: StoreMachine;
  /** The data for applications. It is not ready before `markReplayed`. */
  readonly view: StoreView;
  /**
   * Items that replication has removed although no record shows that anybody deleted them, oldest
   * first.
   */
  readonly setAside: SetAside[];
  readonly #logged: LoggedState;
  readonly #view: GatedView;

  /**
   * @param submit - appends an entry to the log. On the leader, it resolves with the answer of
   * `machine.apply` once this process has applied the entry.
   */
  constructor(datacenter: string, submit: (entry: StoreEntry) => Promise<number>) {
    const problem = option.text(datacenter, 'datacenter') ?? option.callback(submit, 'submit');
    if (problem !== undefined) refuseOption(problem);
    this.#logged = new LoggedState(datacenter, submit);
    this.#view = new GatedView(this.#logged);
    this.#logged.watch((keys) => this.#view.noteChange(keys));
    this.datacenter = datacenter;
    this.machine = this.#logged.machine;
    this.view = this.#view;
    this.setAside = this.#logged.setAside;
    targets.set(this, this.#logged);
  }

  /** The role of this datacenter in its federation, as of the last entry that was applied. */
  get state(): RoleState {
    return this.#logged.state;
  }

  /**
   * Says that this server has applied every entry that was committed before its start, as after a
   * linearizable read. The commit index on its own disk is no proof, since that may lag.
   */
  markReplayed(): void {
    this.#view.markReplayed();
  }
}
