import type { Raft } from '@konsul/raft';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from './agent-context.js';
import { successorFor, type VoterDisk, whyNoSpace } from './full-disk-rule.js';
import { withoutFormerNames } from './gossip/former-names.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';
import { createRepeater, type Repeater } from './repeater.js';

/**
 * The tag in the LAN pool of a server whose log cannot grow. The tag `disk` is only the warning
 * before that, when space is low.
 */
const FULL_TAG = 'log_full';
const CHECK_INTERVAL_MS = 5000;

export interface FullDisksOptions {
  readonly context: AgentContext;
  readonly lan: Serf;
  readonly lanServers: () => readonly PoolMember[];
  readonly raft: Raft<unknown>;
  readonly isBelieved: (member: PoolMember) => boolean;
}

/**
 * Keeps a datacenter answering while disks of its servers are full. Each server announces its own
 * by gossip. The leader hands over if only a minority is affected, and refuses writes otherwise.
 */
export class FullDisks {
  readonly #options: FullDisksOptions;
  #checks: Repeater | undefined;
  #isOwnFull = false;
  /** The servers in the LAN pool. Empty while no disk is full, so that writes pay nothing. */
  #servers: ReadonlyMap<string, VoterDisk> = new Map();

  constructor(options: FullDisksOptions) {
    this.#options = options;
  }

  /** Why no write may be proposed; undefined if writes are possible. */
  get blocker(): string | undefined {
    return this.#isOwnFull || this.#servers.size > 0 ? whyNoSpace(this.#voters()) : undefined;
  }

  /** Call this once the LAN pool runs. */
  start(): void {
    const { clock, rng, logger } = this.#options.context;
    this.#checks = createRepeater({
      intervalMs: CHECK_INTERVAL_MS,
      clock,
      rng,
      task: () => this.#act(),
      onError: (error) => logger.warn('failed to react to a full disk', { error }),
    });
  }

  stop(): void {
    this.#checks?.stop();
  }

  /** Call this when this server's log runs out of space, and when it has space again. */
  ownChanged(isFull: boolean): void {
    const { logger, config } = this.#options.context;
    const path = config.dataDirectory;
    this.#isOwnFull = isFull;
    if (isFull) logger.error('the Raft log cannot grow, and waits for space on the disk', { path });
    else logger.info('the Raft log has space again', { path });
    this.#checks?.trigger();
  }

  membersChanged(): void {
    const { lanServers, isBelieved } = this.#options;
    const members = lanServers();
    const isAnyFull = this.#isOwnFull || members.some(({ tags }) => FULL_TAG in tags);
    const servers = (isAnyFull ? withoutFormerNames(members) : []).flatMap((member) => {
      const { name, status, tags } = member;
      const id = decodeServerTags(tags)?.id;
      if (id === undefined || !isBelieved(member)) return [];
      return [[id, { id, name, isAlive: status === 'alive', isFull: FULL_TAG in tags }] as const];
    });
    this.#servers = new Map(servers);
  }

  /** The voters. One that gossip does not list yet is assumed to work. */
  #voters(): readonly VoterDisk[] {
    const { raft, context } = this.#options;
    return raft.configuration().voters.map(({ id, address }) => {
      const working = { id, name: address, isAlive: true, isFull: false };
      if (id !== raft.id) return this.#servers.get(id) ?? working;
      return { ...working, name: context.config.nodeName, isFull: this.#isOwnFull };
    });
  }

  async #act(): Promise<void> {
    const { lan, raft } = this.#options;
    const { [FULL_TAG]: announced, ...tags } = lan.localMember().tags;
    if ((announced !== undefined) !== this.#isOwnFull) {
      await lan.setTags(this.#isOwnFull ? { ...tags, [FULL_TAG]: '1' } : tags);
    }
    if (!this.#isOwnFull || raft.status().role !== 'leader') return;
    const successor = successorFor(this.#voters(), raft.id);
    if (successor !== undefined) await raft.transferLeadership(successor);
  }
}
