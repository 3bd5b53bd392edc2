import { isDeepStrictEqual } from 'node:util';
import {
  batchesOf,
  type CatalogNode,
  type Change,
  fingerprintOf,
  type Registered,
  statusOf,
} from './catalog-node.js';
import type { ClusterView } from './cluster-view.js';

/** The fingerprint of an instance whose write may have been applied. It equals no other. */
const UNKNOWN = '';

/** The work of one call of {@link CatalogSync.write}. */
export interface Round {
  writtenCount: number;
  removedCount: number;
  refusedCount: number;
}

/**
 * Writes the differences between a cluster and the catalogue. It remembers the catalogue's content,
 * so a change costs work only for its own Service.
 */
export class CatalogSync {
  readonly #node: CatalogNode;
  readonly #warn: (text: string) => void;
  /** The Services whose instances may differ from the catalogue. */
  #changed = new Set<string>();
  /** Undefined until the catalogue has been read. */
  #registered: Registered | undefined;
  /** A read of the catalogue that the next round takes over. */
  #lastRead: Registered | undefined;
  /** The Services with writes that ended after the last read began. That read may lack them. */
  readonly #written = new Set<string>();
  /** The problems of each Service that were reported in its last round. */
  readonly #reported = new Map<string, ReadonlySet<string>>();

  constructor(node: CatalogNode, warn: (text: string) => void) {
    this.#node = node;
    this.#warn = warn;
  }

  get hasWork(): boolean {
    return (
      this.#lastRead !== undefined || (this.#registered !== undefined && this.#changed.size > 0)
    );
  }

  noteChange(owner: string): void {
    this.#changed.add(owner);
  }

  /** Reads the catalogue, to find the changes of others. Rounds may run meanwhile. */
  async compare(): Promise<void> {
    this.#lastRead = undefined;
    this.#written.clear();
    this.#lastRead = await this.#node.read();
  }

  /** Writes all known differences. One round runs at a time. After a failure, the next repeats it. */
  async write(cluster: ClusterView): Promise<Round> {
    const round = { writtenCount: 0, removedCount: 0, refusedCount: 0 };
    if (!cluster.isComplete) return round;
    this.#takeRead();
    const registered = this.#registered;
    if (registered === undefined) return round;
    const owners = this.#changed;
    this.#changed = new Set();
    const problems = new Map<string, Set<string>>();
    const [puts, removals]: [Change[], Change[]] = [[], []];
    for (const owner of owners) {
      const wanted = cluster.wanted(owner);
      const known = registered.get(owner);
      problems.set(owner, new Set(wanted.problems));
      for (const [id, instance] of wanted.instances) {
        const isEqual = known?.get(id) === fingerprintOf(instance.service, statusOf(instance));
        if (!isEqual) puts.push({ owner, id, instance });
      }
      for (const id of known?.keys() ?? []) {
        if (!wanted.instances.has(id)) removals.push({ owner, id });
      }
    }
    const onRefused = ({ owner, id, instance }: Change, reason: string): void => {
      round.refusedCount += 1;
      problems.get(owner)?.add(`the catalogue refuses it: ${reason}`);
      // An instance that cannot be updated would keep its old health, so it is removed.
      if (instance !== undefined && registered.get(owner)?.has(id)) removals.push({ owner, id });
    };
    try {
      // New instances come first, so that a service whose pods were all replaced is never empty.
      round.writtenCount = await this.#apply(registered, puts, onRefused);
      round.removedCount = await this.#apply(registered, removals, onRefused);
    } catch (error) {
      for (const owner of owners) this.#changed.add(owner);
      throw error;
    }
    for (const [owner, texts] of problems) this.#report(owner, texts);
    return round;
  }

  /** Marks the Services whose instances others have changed, and those with refused instances. */
  #takeRead(): void {
    const read = this.#lastRead;
    if (read === undefined) return;
    for (const owner of this.#written) read.set(owner, this.#registered?.get(owner) ?? new Map());
    const before: Registered = this.#registered ?? new Map();
    [this.#registered, this.#lastRead] = [read, undefined];
    for (const owner of new Set([...read.keys(), ...before.keys()])) {
      if (!isDeepStrictEqual(read.get(owner), before.get(owner))) this.#changed.add(owner);
    }
    for (const owner of this.#reported.keys()) this.#changed.add(owner);
  }

  /** @returns the number of changes that took effect. */
  async #apply(
    registered: Registered,
    changes: readonly Change[],
    onRefused: (change: Change, reason: string) => void,
  ): Promise<number> {
    const note = ({ owner, id }: Change, fingerprint: string | undefined): void => {
      const known = registered.get(owner) ?? new Map<string, string>();
      if (fingerprint === undefined) known.delete(id);
      else known.set(id, fingerprint);
      if (known.size === 0) registered.delete(owner);
      else registered.set(owner, known);
      this.#written.add(owner);
    };
    let count = 0;
    for (const batch of batchesOf(changes)) {
      const refused = await this.#node.write(batch).catch((error: unknown) => {
        for (const change of batch) note(change, UNKNOWN);
        throw error;
      });
      for (const change of batch) {
        const { instance } = change;
        const reason = refused.get(change);
        if (reason !== undefined) onRefused(change, reason);
        else note(change, instance && fingerprintOf(instance.service, statusOf(instance)));
      }
      count += batch.length - refused.size;
    }
    return count;
  }

  #report(owner: string, problems: ReadonlySet<string>): void {
    const before = this.#reported.get(owner);
    for (const text of problems) if (!before?.has(text)) this.#warn(`Service ${owner}: ${text}`);
    if (problems.size === 0) this.#reported.delete(owner);
    else this.#reported.set(owner, problems);
  }
}
