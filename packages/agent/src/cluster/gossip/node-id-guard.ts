import { type Cancel, formatEndpoint } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../agent-context.js';
import {
  idConflict,
  idConflictFailure,
  idSubject,
  isLiving,
  type MemberRefusal,
  nodeIdOf,
} from './merge-rule.js';
import type { PoolMember } from './pool-member.js';

/** Together they outlast the time in which a large pool notices a crash. */
const REJOIN_PAUSE_MS = 5000;
const REJOIN_COUNT_MAX = 24;
const REJOIN_PEER_COUNT = 3;
const CLAIM_COUNT_MAX = 100;

/** Keeps a machine with the node id of a living member from joining one LAN pool. */
export class NodeIdGuard {
  readonly #context: AgentContext;
  /** The names of the living members by node id. */
  readonly #names = new Map<string, Set<string>>();
  readonly #ids = new Map<string, string>();
  /** The disputed ids by the addresses of the refused members, the oldest first. */
  readonly #claims = new Map<string, string>();
  #pool: Serf | undefined;
  #isRefused = false;
  #rejoinCount = 0;
  #cancelRejoin: Cancel | undefined;

  constructor(context: AgentContext) {
    this.#context = context;
  }

  /** Follows the members of the pool until it stops. */
  watch(pool: Serf): void {
    this.#pool = pool;
    for (const event of [
      'member-join',
      'member-update',
      'member-failed',
      'member-leave',
    ] as const) {
      pool.on(event, (members) => {
        for (const member of members) this.#index(member);
      });
    }
    const stop = pool.stop.bind(pool);
    pool.stop = () => {
      this.#pool = undefined;
      this.#cancelRejoin?.();
      return stop();
    };
  }

  /** Returns the reason to refuse a join with a peer that lists these members, or undefined. */
  refusalOf(members: readonly PoolMember[]): MemberRefusal | undefined {
    const pool = this.#pool;
    if (pool === undefined) return undefined;
    const { conditions } = this.#context;
    const own = pool.localMember();
    const conflict = idConflict(members, {
      own,
      member: (name) => pool.member(name),
      namesWith: (id) => this.#names.get(id) ?? [],
    });
    if (conflict === undefined) {
      if (this.#isRefused && members.length > 1)
        conditions.clear('node-conflict', idSubject(nodeIdOf(own)));
      return undefined;
    }
    const failure = idConflictFailure(conflict);
    conditions.raise('node-conflict', failure);
    this.#claims.set(formatEndpoint(conflict.member.endpoint), nodeIdOf(conflict.member));
    const [oldest = ''] = this.#claims.keys();
    if (this.#claims.size > CLAIM_COUNT_MAX) this.#claims.delete(oldest);
    if (pool.memberCount === 1) this.#rejoinLater(pool, members, conflict.member);
    return { code: 'NODE_ID_TAKEN', reason: failure.evidence };
  }

  #index(member: PoolMember): void {
    const { name } = member;
    const former = this.#ids.get(name) ?? '';
    this.#ids.delete(name);
    this.#names.get(former)?.delete(name);
    if (this.#names.get(former)?.size === 0) this.#names.delete(former);
    const id = nodeIdOf(member);
    if (!isLiving(member)) {
      this.#context.conditions.clear('node-conflict', idSubject(id));
    } else if (id !== '') {
      this.#endClaim(member);
      this.#ids.set(name, id);
      this.#names.set(id, (this.#names.get(id) ?? new Set<string>()).add(name));
    }
  }

  /** A refused machine that joins with another id has given up its claim. */
  #endClaim(member: PoolMember): void {
    if (this.#claims.size === 0) return;
    const address = formatEndpoint(member.endpoint);
    const claimed = this.#claims.get(address);
    if (claimed === undefined || claimed === nodeIdOf(member)) return;
    this.#claims.delete(address);
    this.#context.conditions.clear('node-conflict', idSubject(claimed));
  }

  /**
   * The other member may be this machine's former name, whose crash the pool has yet to notice.
   * Without `retry_join`, nothing else would repeat the join.
   */
  #rejoinLater(pool: Serf, members: readonly PoolMember[], other: PoolMember): void {
    this.#isRefused = true;
    const peers = members
      .filter((member) => isLiving(member) && member !== other)
      .slice(0, REJOIN_PEER_COUNT)
      .map(({ name, endpoint }) => `${name}/${formatEndpoint(endpoint)}`);
    if (peers.length === 0 || this.#cancelRejoin || this.#rejoinCount === REJOIN_COUNT_MAX) return;
    const { clock, logger } = this.#context;
    this.#rejoinCount += 1;
    this.#cancelRejoin = clock.schedule(clock.nowMs() + REJOIN_PAUSE_MS, () => {
      this.#cancelRejoin = undefined;
      if (pool.memberCount > 1) return;
      pool.join(peers, { ignoreOldEvents: true, isNameChecked: true }).catch((error: unknown) => {
        logger.debug('a repeated join has failed', { error });
      });
    });
  }
}
