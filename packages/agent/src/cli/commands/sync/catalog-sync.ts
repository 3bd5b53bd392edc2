import { isDeepStrictEqual } from 'node:util';
import {
  batchesOf,
  type CatalogNode,
  type Change,
  fingerprintOf,
  type NodeContent,
  type Registered,
  statusOf,
} from './catalog-node.js';
import type { ClusterView } from './cluster-view.js';
import { emptyPlan, type ForeignPlan, planForeign, type Treatment } from './foreign-instances.js';
import type { Registration, Wanted } from './instances.js';
import type { Kept } from './kept.js';

/** The fingerprint of an instance whose write may have been applied. It equals no other. */
const UNKNOWN = '';
const HELD: Wanted = {
  instances: new Map(),
  problems: new Set(["its pods are not registered beside the other addresses from Consul's sync"]),
};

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
  #lastRead: NodeContent | undefined;
  /** The Services with writes that ended after the last read began. That read may lack them. */
  readonly #written = new Set<string>();
  /** The problems of each Service that were reported in its last round. */
  readonly #reported = new Map<string, ReadonlySet<string>>();
  /** The Services that were taken over from Consul's sync. */
  readonly #kept = new Map<string, Kept>();
  readonly #treatment: Treatment;
  /** The instances of others in the last read, until a plan covers all of them. */
  #unplanned: readonly Registration[] | undefined;
  #plan: ForeignPlan = emptyPlan();

  constructor(node: CatalogNode, treatment: Treatment, warn: (text: string) => void) {
    this.#treatment = treatment;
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
    const isRead = this.#takeRead();
    if (isRead || cluster.nodes.isListed) this.#planForeign(cluster);
    const registered = this.#registered;
    if (registered === undefined) return round;
    const owners = this.#changed;
    this.#changed = new Set();
    const problems = new Map<string, Set<string>>();
    const [puts, removals]: [Change[], Change[]] = [[], []];
    for (const owner of owners) {
      const known = registered.get(owner);
      const wanted = this.#wanted(cluster, owner);
      if (wanted === undefined) continue;
      problems.set(owner, new Set(wanted.problems));
      for (const [id, instance] of wanted.instances) {
        const isEqual = known?.get(id) === fingerprintOf(instance.service, statusOf(instance));
        if (!isEqual) puts.push({ owner, id, instance });
      }
      for (const id of known?.keys() ?? []) {
        if (!wanted.instances.has(id)) removals.push({ owner, id });
      }
    }
    const refusedOwners = new Set<string>();
    const onRefused = ({ owner, id, instance }: Change, reason: string): void => {
      round.refusedCount += 1;
      refusedOwners.add(owner);
      problems.get(owner)?.add(`the catalog refuses it: ${reason}`);
      // An instance that cannot be updated would keep its old health, so it is removed.
      if (instance !== undefined && registered.get(owner)?.has(id)) removals.push({ owner, id });
    };
    try {
      // New instances come first, so that a service whose pods were all replaced is never empty.
      round.writtenCount = await this.#apply(registered, puts, onRefused);
      round.removedCount = await this.#apply(registered, removals, onRefused);
      const replaced = [...problems.keys()].filter((owner) => !refusedOwners.has(owner));
      round.removedCount += await this.#removeClaimed(replaced, onRefused);
    } catch (error) {
      for (const owner of owners) this.#changed.add(owner);
      throw error;
    }
    for (const [owner, texts] of problems) this.#report(owner, texts);
    return round;
  }

  #wanted(cluster: ClusterView, owner: string): Wanted | undefined {
    const kept = this.#kept.get(owner);
    const wanted = cluster.wanted(owner, kept);
    if (wanted?.instances.size === 0) {
      this.#kept.delete(owner);
      // The Service has gone before it was taken over, so nothing replaces Consul's instances.
      if (this.#treatment !== 'remove') this.#plan.claims.delete(owner);
      return wanted;
    }
    const isNew = kept === undefined && !this.#registered?.has(owner);
    return isNew && this.#plan.held.has(owner) ? HELD : wanted;
  }

  #planForeign(cluster: ClusterView): void {
    if (this.#unplanned === undefined) return;
    const before = this.#plan;
    const terms = { treatment: this.#treatment, taken: this.#kept };
    const plan = planForeign(this.#unplanned, cluster, terms);
    this.#plan = plan;
    if (!plan.needsNodes) this.#unplanned = undefined;
    for (const text of plan.left) if (!before.left.has(text)) this.#warn(text);
    for (const owner of [...before.held, ...plan.claims.keys()]) this.#changed.add(owner);
    for (const [owner, { kept }] of plan.claims) {
      if (kept !== undefined && !this.#kept.has(owner)) this.#kept.set(owner, kept);
    }
  }

  /** Removes the instances of Consul's sync for these Services. @returns their number. */
  async #removeClaimed(
    owners: readonly string[],
    onRefused: (change: Change, reason: string) => void,
  ): Promise<number> {
    const { claims } = this.#plan;
    const changes = owners.flatMap((owner) =>
      (claims.get(owner)?.ids ?? []).map((id) => ({ owner, id })),
    );
    let count = changes.length;
    for (const batch of batchesOf(changes)) {
      const refused = await this.#node.write(batch);
      for (const [change, reason] of refused) onRefused(change, reason);
      count -= refused.size;
    }
    for (const owner of owners) claims.delete(owner);
    const ids = new Set(changes.map(({ id }) => id));
    this.#unplanned = this.#unplanned?.filter(({ ID }) => !ids.has(ID));
    return count;
  }

  /**
   * Marks the Services whose instances others have changed, and those with refused instances.
   *
   * @returns whether there was a new read.
   */
  #takeRead(): boolean {
    if (this.#lastRead === undefined) return false;
    const { registered: read, kept, foreign } = this.#lastRead;
    this.#unplanned = foreign;
    for (const [owner, choices] of kept) {
      if (!this.#written.has(owner)) this.#kept.set(owner, choices);
    }
    for (const owner of this.#written) read.set(owner, this.#registered?.get(owner) ?? new Map());
    const before: Registered = this.#registered ?? new Map();
    [this.#registered, this.#lastRead] = [read, undefined];
    for (const owner of new Set([...read.keys(), ...before.keys()])) {
      if (!isDeepStrictEqual(read.get(owner), before.get(owner))) this.#changed.add(owner);
    }
    for (const owner of this.#reported.keys()) this.#changed.add(owner);
    return true;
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
