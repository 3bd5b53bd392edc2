import type { Clock } from '@konsul/runtime';
import { isAlive, type Member } from '../core/member.js';
import { MEETING_MS } from '../core/recovery.js';
import type { Replica } from '../node/group/replica.js';
import type { GroupMembers } from '../node/membership.js';

/** A member that has run this long without the store has a program that opens none. */
const OPENING_MS = 15_000;
/** An election ends sooner. */
const LEADERLESS_MS = 5_000;

export interface ReadinessParts {
  readonly membership: GroupMembers;
  readonly silentPeers: () => readonly string[];
  readonly clock: Clock;
}

/**
 * Decides whether the store holds up this member's readiness. It does so like a user's group, unless a
 * rolling deployment is what the store waits for: it is not founded, or the other members have a program
 * without it. A member that has seen the founding stays ready through it.
 */
export class StoreReadiness {
  readonly #replica: Replica;
  readonly #membership: GroupMembers;
  readonly #silentPeers: () => readonly string[];
  readonly #clock: Clock;
  readonly #openedAtMs: number;
  /** The processes that were seen with a server of a store that did not work yet. */
  readonly #founders = new Set<string>();
  /** For each living process without a server, the time since which it is known. */
  #withoutStore = new Map<string, number>();
  #isFounded = false;
  #hasSeenFounding = false;
  #isWaived = true;
  #hasHeard = false;

  constructor(replica: Replica, { membership, silentPeers, clock }: ReadinessParts) {
    this.#silentPeers = silentPeers;
    this.#openedAtMs = clock.nowMs();
    this.#replica = replica;
    this.#membership = membership;
    this.#clock = clock;
    membership.onChange(() => this.#follow());
    this.#follow();
  }

  /** Some member has told of a store that takes commands, so it may hold data. */
  get isFounded(): boolean {
    return this.#isFounded;
  }

  /** This member has seen the store before it took commands. */
  get hasSeenFounding(): boolean {
    return this.#hasSeenFounding;
  }

  /** This member has peers, and has heard none of them. */
  get isAlone(): boolean {
    return this.#membership.all().length <= 1 && this.#silentPeers().length > 0;
  }

  get obstacle(): string | undefined {
    const { obstacle, hasOwnFault, leaderlessMs } = this.#replica;
    if (obstacle === undefined) this.#isWaived = false;
    else if (leaderlessMs >= LEADERLESS_MS && this.#hasOlderProgram()) this.#isWaived = true;
    return this.#isWaived && !hasOwnFault && !this.#isUninformed() ? undefined : obstacle;
  }

  get canStop(): boolean {
    return !this.#isFounded || this.#replica.canStop;
  }

  /** A replacement whose peers are not found yet cannot know that the store needs its vote. */
  #isUninformed(): boolean {
    if (this.#hasHeard || this.#clock.nowMs() - this.#openedAtMs >= MEETING_MS) return false;
    this.#hasHeard = !this.isAlone;
    return !this.#hasHeard;
  }

  #hasOlderProgram(): boolean {
    const limitMs = this.#clock.nowMs() - OPENING_MS;
    return [...this.#withoutStore.values()].some((sinceMs) => sinceMs <= limitMs);
  }

  #follow(): void {
    const members = this.#membership.all();
    const nowMs = this.#clock.nowMs();
    this.#withoutStore = new Map(
      members
        .filter(
          (member) => isAlive(member) && member.server === undefined && member.hasStopped !== true,
        )
        .map(({ run }) => [run, this.#withoutStore.get(run) ?? nowMs]),
    );
    if (this.#isFounded) return;
    const works = ({ server }: Member): boolean => server?.stage === 'working';
    this.#isFounded = members.some(works);
    if (this.#isFounded) {
      this.#hasSeenFounding = members.filter(works).some(({ run }) => this.#founders.has(run));
      this.#isWaived = this.#hasSeenFounding;
      this.#founders.clear();
    } else for (const { run, server } of members) if (server !== undefined) this.#founders.add(run);
  }
}
