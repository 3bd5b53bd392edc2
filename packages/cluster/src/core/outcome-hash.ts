import { mix } from './digest.js';

/** A follower that is further behind compares when it has caught up. */
const KEPT_COUNT = 32_768;

/** The hash of the outcomes of the entries after `origin`, up to `index`. */
export interface Checkpoint {
  readonly index: number;
  /** 0, unless the hash began on a stored state of release 0.4, which has none. */
  readonly origin: number;
  readonly hash: number;
}

/** An outcome hash as a snapshot or a database holds it. */
export interface SavedHash extends Checkpoint {
  readonly differsAt?: number | undefined;
  /** The amount that an audit has added to `hash`, while the outcomes are not known to differ. */
  readonly auditOffset?: number | undefined;
  /** The outcomes began to differ when a process applied the commands of an earlier one. */
  readonly isReplayed?: true | undefined;
}

/**
 * A running hash of what the commands did to one replica, and whether that differs from the leader's. It
 * is a sum, so one offset moves its values at all indexes.
 */
export class OutcomeHash {
  readonly #indexes = new Float64Array(KEPT_COUNT);
  readonly #sums = new Int32Array(KEPT_COUNT);
  #index = 0;
  #origin = 0;
  #sum = 0;
  #offset = 0;
  #differsAt: number | undefined;
  #auditOffset: number | undefined;
  #isReplayed: true | undefined;

  get index(): number {
    return this.#index;
  }

  get differs(): boolean {
    return this.#differsAt !== undefined;
  }

  /** The last checkpoint that a replay has contradicted; undefined if the replica agrees, or differs otherwise. */
  get replayDiffersAt(): number | undefined {
    return this.#isReplayed && this.#differsAt;
  }

  get checkpoint(): Checkpoint {
    return { index: this.#index, origin: this.#origin, hash: (this.#sum + this.#offset) | 0 };
  }

  get saved(): SavedHash {
    return {
      differsAt: this.#differsAt,
      auditOffset: this.#auditOffset,
      isReplayed: this.#isReplayed,
      ...this.checkpoint,
    };
  }

  /** Takes the hash of a state that was opened or restored at `index`, if it has one. */
  load(index: number, saved: SavedHash = { index, origin: index, hash: 0 }): void {
    this.#indexes.fill(-1);
    this.#origin = saved.origin;
    this.#offset = 0;
    this.#differsAt = saved.differsAt;
    this.#auditOffset = saved.auditOffset;
    this.#isReplayed = saved.isReplayed;
    this.#keep(saved.index, saved.hash);
  }

  add(index: number, outcome: number): void {
    this.#keep(index, (this.#sum + mix(mix(1, index), outcome)) | 0);
  }

  /** The caller knows that this replica has applied all entries up to `index`. */
  at(index: number): Checkpoint | undefined {
    const slot = Math.min(index, this.#index) % KEPT_COUNT;
    if (index < this.#index && this.#indexes[slot] !== index) return undefined;
    return { index, origin: this.#origin, hash: ((this.#sums[slot] ?? 0) + this.#offset) | 0 };
  }

  /**
   * Compares with a checkpoint of a leader. Hashes with different origins say nothing, so this one
   * then continues the leader's, and leaves the past to the audit.
   *
   * @returns whether `saved` has changed.
   */
  compare(leader: Checkpoint): boolean {
    const own = this.at(leader.index);
    if (own === undefined || leader.index < (this.#differsAt ?? 0)) return false;
    if (own.origin !== leader.origin) {
      if (this.differs) return false;
      this.#origin = leader.origin;
      this.#offset = (this.#offset + leader.hash - own.hash) | 0;
      return true;
    }
    const auditOffset = this.#auditOffset;
    if (((own.hash - (auditOffset ?? 0)) | 0) !== leader.hash) this.#auditOffset = undefined;
    const differed = this.differs;
    this.#differsAt = own.hash === leader.hash ? undefined : leader.index;
    if (!this.differs) this.#isReplayed = undefined;
    return this.differs !== differed || this.#auditOffset !== auditOffset;
  }

  /** Attributes a difference of the outcomes to a replay. The verdict of an audit stays what it is. */
  noteReplay(): void {
    if (this.differs && this.#auditOffset === undefined) this.#isReplayed = true;
  }

  /** Records that an audit has found another state. The hash changes, so no comparison undoes that. */
  invalidate(digest: number): void {
    const offset = mix(2, digest) | 1;
    this.#auditOffset = this.differs ? undefined : offset;
    this.#offset = (this.#offset + offset) | 0;
    this.#differsAt = this.#index;
  }

  /** Undoes `invalidate`, unless the outcomes differ, too. */
  revalidate(): void {
    if (this.#auditOffset === undefined) return;
    this.#offset = (this.#offset - this.#auditOffset) | 0;
    this.accept();
  }

  /** Makes this replica the one that counts. */
  accept(): void {
    this.#differsAt = undefined;
    this.#auditOffset = undefined;
    this.#isReplayed = undefined;
  }

  #keep(index: number, sum: number): void {
    this.#index = index;
    this.#sum = sum;
    this.#indexes[index % KEPT_COUNT] = index;
    this.#sums[index % KEPT_COUNT] = sum;
  }
}
