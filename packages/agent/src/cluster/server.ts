import type { FederationRouter } from '@konsul/federation-router';
import type { ConnectionPool, PortListener, RpcServer, TlsCredentials } from '@konsul/rpc';
import type { Serf } from '@konsul/serf';
import type { DataDirectory } from '../config/data-directory.js';
import { openListener } from '../kit/open-listener.js';
import { RequestError } from '../request/request-error.js';
import type { RequestPath } from '../request/request-path.js';
import type { ServerRole } from '../request/server-role.js';
import { writtenFormat } from '../store/log-format.js';
import { LOG_FORMAT } from '../version.js';
import type { AgentContext } from './agent-context.js';
import { Consensus } from './consensus.js';
import { createServerRole } from './create-role.js';
import {
  entryBlocker,
  type LogReaders,
  learnFormats,
  logFormatBlocker,
  type ServerFormats,
} from './format-gate.js';
import { type CountPeers, Founder } from './founder.js';
import { FullDisks } from './full-disks.js';
import { wideTags } from './gossip/agent-tags.js';
import type { ClusterIdentity } from './gossip/cluster-identity.js';
import type { LanPool } from './gossip/known-servers.js';
import type { ClusterChecks } from './gossip/member-guard.js';
import { isLiving } from './gossip/merge-rule.js';
import { ownCluster } from './gossip/own-cluster.js';
import { ServerPools } from './gossip/server-pools.js';
import { handOverLeadership } from './hand-over.js';
import { HeapGuard } from './heap/heap-guard.js';
import { allDone } from './promises.js';
import { createRaftGroup, type RaftGroup } from './raft-group.js';
import { RaftMembers } from './raft-members.js';
import { createRepeater, type Repeater } from './repeater.js';
import type { StateRules } from './replicated-state.js';
import type { CreateModule, FeatureServices, ServerModule, ServerParts } from './server-module.js';
import { answerCalls, createServerPort } from './server-port.js';
import { askingServers } from './server-proofs.js';
import { Serving } from './serving.js';

const FLOOD_INTERVAL_MS = 60_000;
const FOUND_INTERVAL_MS = 1000;

export interface ServerOptions {
  readonly context: AgentContext;
  readonly connections: ConnectionPool;
  readonly router: FederationRouter;
  readonly tls: TlsCredentials | undefined;
  readonly dataDirectory: DataDirectory | undefined;
  /** The commands and rules of the replicated state. */
  readonly rules: StateRules;
  readonly countPeers: CountPeers;
  /** The server modules of all features. */
  readonly modules: readonly CreateModule[];
  /** Called once, after all modules have been created. */
  readonly services: (use: ServerParts['use']) => FeatureServices;
}

/**
 * The part of a server agent that connects it with the cluster: its port, its Raft group and its
 * gossip pools. All other work of a server belongs to a feature, which brings a {@link ServerModule}.
 */
export class Server {
  readonly role: ServerRole;
  readonly group: RaftGroup;
  readonly #options: ServerOptions;
  readonly #listener: PortListener;
  readonly #pools: ServerPools;
  readonly #consensus: Consensus;
  readonly #members: RaftMembers;
  readonly #founder: Founder;
  readonly #fullDisks: FullDisks;
  readonly #heaps: HeapGuard | undefined;
  readonly #cluster: ClusterIdentity;
  readonly #clusterChecks: ClusterChecks = {
    clusterId: () => this.#cluster.id,
    memberGuard: () => this.#services.memberGuard,
  };
  readonly #parts: ServerParts;
  /** The server modules, by the functions that created them. */
  readonly #modules = new Map<CreateModule, ServerModule>();
  readonly #services: FeatureServices;
  readonly #repeaters: Repeater[] = [];
  #formats: ServerFormats;
  #requests: RequestPath | undefined;
  #calls: RpcServer | undefined;
  #isStopped = false;

  constructor(options: ServerOptions) {
    this.#options = options;
    const { context, connections, tls, dataDirectory, rules, countPeers } = options;
    const { config, logger, nodeId } = context;
    // Include this server's own format: it may become the leader before gossip lists it as a
    // member.
    this.#formats = new Map([[nodeId, { name: config.nodeName, format: LOG_FORMAT }]]);
    this.#listener = createServerPort(
      context,
      tls,
      () => this.#parts,
      () => this.#services.portGuard,
    );
    this.#cluster = ownCluster(context, dataDirectory, (id) => this.#announceCluster(id));
    const linkRefusal = (): string | undefined => this.#services.linkRefusal();
    this.#pools = new ServerPools(context, this.#clusterChecks, linkRefusal);
    this.group = createRaftGroup({
      context,
      rules,
      listener: this.#listener,
      connections,
      lanServers: () => this.lan.servers(),
      dataDirectory,
      onDiskFull: (isFull) => this.#fullDisks.ownChanged(isFull),
    });
    const { raft, replicated, address } = this.group;
    const { heap } = context;
    this.#heaps = heap && new HeapGuard({ heap, context, connections, group: this.group });
    this.#consensus = new Consensus({
      heaps: this.#heaps,
      raft,
      serverPort: config.ports.server,
      logger,
      clock: context.clock,
      handlers: { established: () => this.#beginToLead(), lost: () => this.#endToLead() },
      blockerOf: (command) => {
        const { blocker } = this.#fullDisks;
        if (blocker !== undefined) return new RequestError('INTERNAL', blocker);
        const text = entryBlocker(command, this.#logReaders);
        if (text === undefined) return undefined;
        return new RequestError('INTERNAL', text, { reason: 'UPGRADE_REQUIRED' });
      },
    });
    this.#founder = new Founder({
      config,
      raft,
      address,
      countPeers,
      clock: context.clock,
      logger,
      onFounded: (serverIds) => this.#cluster.found(serverIds),
    });
    this.#parts = this.#createParts();
    this.#fullDisks = new FullDisks({ ...this.#parts, raft });
    this.#members = new RaftMembers({
      ...this.#parts,
      raft,
      holder: replicated.holder,
      isProbationWanted: () =>
        [...this.#modules.values()].some((module) => module.isProbationWanted === true),
    });
    for (const create of options.modules) this.use(create);
    this.#services = options.services(this.#parts.use);
    this.role = createServerRole(this.#parts, [...this.#modules.values()], this.#services);
  }

  #createParts(): ServerParts {
    const { context, connections, router, dataDirectory } = this.#options;
    const isCredible = askingServers(context, connections, () => {
      if (!this.#isStopped) this.#judgeServers();
    });
    return {
      context,
      dataDirectory,
      connections,
      listener: this.#listener,
      askToRedial: (isChosen) => this.#calls?.askToRedial(isChosen),
      router,
      group: this.group,
      consensus: this.#consensus,
      serving: new Serving({ context, router, group: this.group, consensus: this.#consensus }),
      holder: this.group.replicated.holder,
      lan: this.lan,
      wan: this.wan,
      segments: this.segments,
      widePools: () => this.#widePools(),
      lanServers: () => this.lan.servers(),
      members: this.#pools.members,
      datacenterSize: () => this.datacenterSize,
      pruned: this.#pools.pruned,
      isBelieved: (member) => !isLiving(member) || isCredible(member),
      ...this.#clusterChecks,
      formatBlocker: (format) => logFormatBlocker(format, this.#logReaders),
      whyNoSpace: () => this.#fullDisks.blocker,
      heaps: this.#heaps,
      requester: () => {
        if (this.#requests !== undefined) return this.#requests;
        throw new RequestError('NOT_READY', 'the agent is starting');
      },
      use: (create) => this.use(create),
    };
  }

  get #logReaders(): LogReaders {
    const { raft, replicated } = this.group;
    return {
      writtenFormat: writtenFormat(replicated.holder.state),
      servers: raft.configuration(),
      formats: this.#formats,
    };
  }

  /** Returns the server module of a feature, and creates it at the first call. */
  use<Module extends ServerModule>(create: CreateModule<Module>): Module {
    const known = this.#modules.get(create);
    if (known !== undefined) return known as Module;
    const module = create(this.#parts);
    this.#modules.set(create, module);
    return module;
  }

  get lan(): LanPool {
    return this.#pools.lan;
  }

  /** The number of members in the LAN pool and in all segments. */
  get datacenterSize(): number {
    return this.#pools.memberCount;
  }

  get wan(): Serf | undefined {
    return this.#pools.wan;
  }

  /** The pools of the segments that this server connects, by segment name. */
  get segments(): ReadonlyMap<string, Serf> {
    return this.#pools.segments;
  }

  /** The gossip pools with members of other datacenters. */
  #widePools(): readonly Serf[] {
    const ofFeatures = [...this.#modules.values()].flatMap((module) => module.widePools ?? []);
    return [...(this.wan === undefined ? [] : [this.wan]), ...ofFeatures];
  }

  /** The id of this server's cluster; undefined until the server belongs to one. */
  get clusterId(): string | undefined {
    return this.#cluster.id;
  }

  /**
   * The gossip pools that are essential: if one fails, the agent stops. Pools of areas are not
   * among them, since areas are created and deleted at any time.
   */
  get pools(): readonly Serf[] {
    return this.#pools.all;
  }

  /** Starts all parts in order. @param requests answers the calls that arrive. */
  async start(requests: RequestPath): Promise<void> {
    const { context, router } = this.#options;
    const { config } = context;
    const modules = [...this.#modules.values()];
    for (const module of modules) await module.prepare?.();
    const serverPort = { host: config.bindAddress, port: config.ports.server };
    await openListener('server port', serverPort, () => this.#listener.listen());
    this.#requests = requests;
    this.#calls = answerCalls(this.#parts, requests, {
      strangerObjection: this.#services.strangerObjection,
      callerGuard: this.#services.callerGuard,
      portGuard: this.#services.portGuard,
      requiresTls: ({ datacenter }) => modules.some((module) => module.requiresTls?.(datacenter)),
      methods: [...modules, this.#heaps].flatMap((module) => module?.methods ?? []),
    });
    for (const module of modules) module.connect?.(requests);
    this.#heaps?.start(requests.tracker);
    await this.group.start();
    await this.#founder.foundAlone();
    await this.#cluster.keep();
    await this.#pools.start(router);
    for (const module of modules) await module.start?.();
    this.#fullDisks.start();
    this.#parts.serving.start();
    this.#watchPools();
  }

  #endToLead(): void {
    this.#heaps?.end();
    this.#members.end();
    for (const module of this.#modules.values()) module.end?.();
  }

  #beginToLead(): void {
    this.#heaps?.begin();
    for (const module of this.#modules.values()) module.begin?.();
    this.#members.begin();
    const voters = this.group.raft.configuration().voters.map(({ id }) => id);
    this.#cluster
      .adopt(this.lan.servers())
      .then(() => this.#cluster.found(voters))
      .catch((error: unknown) => this.#clusterUnknown(error));
  }

  #clusterUnknown(error: unknown): void {
    this.#options.context.logger.error('the cluster id of this server could not be saved', {
      error,
    });
  }

  /** Call it after a reload of the configuration. */
  reloaded(): void {
    for (const module of this.#modules.values()) module.reloaded?.();
  }

  async #announceCluster(clusterId: string): Promise<void> {
    const { context } = this.#options;
    const ofTenants = [...this.#modules.values()].flatMap((module) => module.tenantPools ?? []);
    await allDone([
      this.#pools.announceCluster(clusterId),
      ...[...this.#widePools(), ...ofTenants].map((pool) =>
        pool.setTags(wideTags(context, clusterId)),
      ),
    ]);
  }

  /**
   * Transfers the leadership if this server leads. Then leaves every gossip pool, so that the other
   * servers remove this one.
   */
  async leave(): Promise<void> {
    await handOverLeadership(this.#parts);
    const goodbyes = [...this.#modules.values()].map(async (module) => module.leave?.());
    await allDone([...goodbyes, ...this.pools.map((pool) => pool.leave())]);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const repeater of this.#repeaters) repeater.stop();
    this.#members.stop();
    this.#fullDisks.stop();
    this.#parts.serving.stop();
    this.#heaps?.stop();
    const modules = [...this.#modules.values()];
    for (const module of modules) module.end?.();
    const stopping = modules.map(async (module) => module.stop?.());
    const pools = this.pools.map((pool) => pool.stop());
    try {
      await allDone([...stopping, ...pools, this.group.stop()]);
    } finally {
      await this.#listener.close();
    }
  }

  #watchPools(): void {
    const { clock, rng, logger } = this.#options.context;
    const founding = createRepeater({
      intervalMs: FOUND_INTERVAL_MS,
      clock,
      rng,
      task: async () => {
        if (this.#founder.isDone) founding.stop();
        else await this.#founder.consider(() => this.lan.servers());
      },
      onError: (error) => logger.warn('failed to bootstrap the cluster', { error }),
    });
    const flood = createRepeater({
      intervalMs: FLOOD_INTERVAL_MS,
      clock,
      rng,
      task: () =>
        allDone([this.#pools.joinOtherServers(), this.#pools.dropFormerServers(this.#widePools())]),
      onError: (error) =>
        logger.debug('servers of this datacenter are not all in the WAN pool and the segments', {
          error,
        }),
    });
    this.#repeaters.push(founding, flood);
    const onServersChanged = (): void => {
      this.#cluster.adopt(this.lan.servers()).catch((error) => this.#clusterUnknown(error));
      founding.trigger();
      flood.trigger();
      this.#judgeServers();
    };
    this.#pools.onChanged((changed, isAboutServers) => {
      if (isAboutServers) onServersChanged();
      else for (const module of this.#modules.values()) module.clientsChanged?.(changed);
    });
    onServersChanged();
  }

  /**
   * Records the log formats that trusted servers announce, and compares the Raft group with the
   * members again.
   */
  #judgeServers(): void {
    this.#formats = learnFormats(this.#formats, this.lan.servers(), this.#parts.isBelieved);
    this.#fullDisks.membersChanged();
    this.#members.membersChanged();
    for (const module of this.#modules.values()) module.membersChanged?.();
  }
}
