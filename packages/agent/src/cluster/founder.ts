import type { Raft } from '@konsul/raft';
import type { Peer } from '@konsul/rpc';
import {
  type Clock,
  createOccasionalLog,
  type Logger,
  type OccasionalLog,
  parseEndpoint,
} from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { dialsWithTls } from '../config/tls-material.js';
import type { CommandResult } from '../store/command-failure.js';
import { awaitedBeginning, decideBootstrap, type FoundingServer } from './bootstrap-rule.js';
import type { PoolMember } from './gossip/pool-member.js';

/** Asks a server how many members its Raft group has. Rejects if the server does not answer. */
export type CountPeers = (server: Peer) => Promise<number>;

export interface FounderOptions {
  readonly config: AgentConfig;
  readonly raft: Raft<CommandResult>;
  readonly address: string;
  /**
   * The number of members in the Raft group of another server. Rejects if the server does not
   * answer.
   */
  readonly countPeers: CountPeers;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when this server has bootstrapped the group with these servers. */
  readonly onFounded: (serverIds: readonly string[]) => Promise<void>;
}

const LOST_SERVERS =
  'waiting for servers that do not answer, since they may still have a cluster; start them, or run "konsul force-leave NAME" for each that is permanently lost; with ACLs, no token can do that yet, so restart all new servers instead';

/**
 * Bootstraps ("founds") the Raft group once, as the configuration demands, or detects that the
 * group already exists.
 */
export class Founder {
  readonly #options: FounderOptions;
  readonly #log: OccasionalLog;
  #isDone: boolean;
  #isDeciding = false;
  #isWanted = false;

  constructor(options: FounderOptions) {
    this.#options = options;
    this.#log = createOccasionalLog(options);
    const { config } = options;
    this.#isDone = !config.isBootstrap && !config.isDev && config.bootstrapExpect === 0;
  }

  /** Whether bootstrapping is finished: the group exists, or this server must not bootstrap one. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /**
   * Bootstraps the group with this server alone, if the configuration says so and the log is empty.
   * Any other server with an empty log only logs what it is waiting for. Call it once, when Raft
   * has started.
   */
  async foundAlone(): Promise<void> {
    const { config, raft, address, logger } = this.#options;
    const isAlone = config.isBootstrap || config.isDev;
    if (isAlone) this.#isDone = true;
    if (isFounded(raft)) return;
    if (!isAlone) {
      const { isStuck, text } = awaitedBeginning(config);
      if (isStuck) logger.warn(text);
      else logger.info(text);
      return;
    }
    await this.#bootstrap([{ id: raft.id, address }]);
  }

  /**
   * Decides again whether to bootstrap the group. Call it when the servers that gossip reports have
   * changed.
   */
  async consider(members: () => readonly PoolMember[]): Promise<void> {
    this.#isWanted = true;
    if (this.#isDeciding) return;
    this.#isDeciding = true;
    try {
      while (this.#isWanted && !this.#isDone) {
        this.#isWanted = false;
        await this.#decide(members());
      }
    } finally {
      this.#isDeciding = false;
    }
  }

  async #decide(members: readonly PoolMember[]): Promise<void> {
    const { config, raft, logger } = this.#options;
    if (isFounded(raft)) {
      this.#isDone = true;
      return;
    }
    const decision = decideBootstrap(members, {
      datacenter: config.datacenter,
      count: config.bootstrapExpect,
    });
    switch (decision.type) {
      case 'wait':
        return;
      case 'refuse':
        logger.error('the cluster cannot be bootstrapped', { reason: decision.reason });
        return;
      case 'found':
        if (decision.lostNames.length === 0) await this.#found(decision.servers);
        else this.#log.warn('lost', LOST_SERVERS, { servers: decision.lostNames.join(', ') });
    }
  }

  async #found(servers: readonly FoundingServer[]): Promise<void> {
    const { raft, logger } = this.#options;
    for (const server of servers) {
      if (server.id === raft.id) continue;
      const peerCount = await this.#peerCountOf(server);
      if (peerCount === undefined) return;
      if (peerCount === 0) continue;
      logger.info('a cluster exists already; waiting to be added to it', {
        server: server.address,
      });
      this.#isDone = true;
      return;
    }
    this.#isDone = true;
    if (isFounded(raft)) return;
    logger.info('found expected number of servers, bootstrapping the cluster', {
      servers: servers.length,
    });
    await this.#bootstrap(servers);
  }

  async #bootstrap(voters: readonly FoundingServer[]): Promise<void> {
    const { raft, onFounded } = this.#options;
    await raft.bootstrap({ voters, votersOutgoing: [], learners: [] });
    await onFounded(voters.map(({ id }) => id));
  }

  /**
   * The size of the Raft group that a server belongs to; undefined if the server does not answer.
   */
  async #peerCountOf(server: FoundingServer): Promise<number | undefined> {
    const { config, countPeers, logger } = this.#options;
    const endpoint = parseEndpoint(server.address, config.ports.server);
    if (endpoint === undefined) return undefined;
    const { datacenter } = config;
    try {
      return await countPeers({ ...endpoint, datacenter, useTls: dialsWithTls(config) });
    } catch (error) {
      logger.debug('a server does not answer yet', { server: server.address, error });
      return undefined;
    }
  }
}

function isFounded(raft: Raft<CommandResult>): boolean {
  return raft.status().lastIndex > 0;
}
