import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import {
  type IdConflict,
  isLiving,
  isSamePlace,
  nodeIdOf,
} from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { canonicalAddress } from '../address-owner.js';
import type { CatalogNode } from '../model.js';
import { SEGMENT_META_KEY } from '../node-claims.js';
import { nodeTable } from '../table.js';

/**
 * The time for which a node that is down keeps its id from a member with another name and address.
 * That member is either the same machine, or a clone that started while the original restarts.
 */
export const ID_RESERVED_MS = 60_000;

/**
 * Decides, for one comparison with the catalogue, which of the members with one node id gets the
 * node. Joins cannot keep all clones out of gossip: some start at once, in another segment, or while
 * the original is down. The member that the catalogue has wins, so every leader decides alike.
 */
export class CloneFilter {
  readonly conflicts: IdConflict[] = [];
  /** For each reserved id that another member waits for: the end of the reservation. */
  readonly reservations: Map<string, number> = new Map();
  readonly #former: ReadonlyMap<string, number>;
  readonly #state: State;
  readonly #nowMs: number;

  /** @param former the reservations of the previous comparison. */
  constructor(state: State, nowMs: number, former: ReadonlyMap<string, number>) {
    this.#state = state;
    this.#nowMs = nowMs;
    this.#former = former;
  }

  /**
   * Yields the members that the catalogue follows: no clones, and no former names. It first yields
   * undefined for each member, so that the caller can pause.
   */
  *followed(members: readonly PoolMember[]): Generator<PoolMember | undefined> {
    const groups = new Map<string, PoolMember[]>();
    for (const member of members) {
      const id = nodeIdOf(member);
      const group = groups.get(id);
      if (group === undefined) groups.set(id, [member]);
      else group.push(member);
      yield undefined;
    }
    for (const [id, group] of groups) yield* this.#choose(id, group);
  }

  #choose(id: string, members: readonly PoolMember[]): readonly PoolMember[] {
    const living = members.filter(isLiving);
    const [first] = living;
    if (id === '' || first === undefined) return withoutFormerNames(members);
    const node = treeOf(this.#state, nodeTable, 'id').get(tableKey(id));
    const holder = node && members.find(({ name }) => tableKey(name) === tableKey(node.node));
    const heir = holder && isLiving(holder) ? holder : living.find((member) => isAt(member, node));
    if (heir === undefined && node !== undefined && mayReturn(node, holder, first)) {
      const untilMs = this.#former.get(id) ?? this.#nowMs + ID_RESERVED_MS;
      if (untilMs > this.#nowMs) {
        this.reservations.set(id, untilMs);
        return holder === undefined ? [] : [holder];
      }
    }
    const winner = heir ?? first;
    for (const member of living) {
      if (!isSamePlace(member, winner)) this.conflicts.push({ member, holder: winner });
    }
    return [winner];
  }
}

/** Whether a member has the address of a node. */
export function isAt({ endpoint }: PoolMember, node: CatalogNode | undefined): boolean {
  return node !== undefined && canonicalAddress(node.address) === canonicalAddress(endpoint.host);
}

function mayReturn(node: CatalogNode, holder: PoolMember | undefined, rival: PoolMember): boolean {
  if (holder !== undefined) return holder.status === 'failed';
  // A server that has just started may know the members of one segment, and not yet of another.
  return (node.meta[SEGMENT_META_KEY] ?? '') !== (rival.tags['segment'] ?? '');
}
