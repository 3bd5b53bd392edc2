import type { FederationRouter } from '@konsul/federation-router';
import type { ConnectionPool, PortListener, RpcHandler, RpcServer } from '@konsul/rpc';
import type { Serf, SerfMember } from '@konsul/serf';
import type { DataDirectory } from '../config/data-directory.js';
import type { ServerEndpoint } from '../request/endpoint.js';
import type { RequestPath } from '../request/request-path.js';
import type { Requester } from '../request/requester.js';
import type { RequestCaller, ServerRole } from '../request/server-role.js';
import type { StateHolder } from '../store/state-holder.js';
import type { AgentContext } from './agent-context.js';
import type { CallerGuard } from './caller-guard.js';
import type { Consensus } from './consensus.js';
import type { DatacenterMembers } from './gossip/datacenter-members.js';
import type { ClusterChecks, MemberGuard } from './gossip/member-guard.js';
import type { PoolMember } from './gossip/pool-member.js';
import type { PrunedMembers } from './gossip/pruned-members.js';
import type { HeapGuard } from './heap/heap-guard.js';
import type { PortGuard } from './port-guard.js';
import type { RaftGroup } from './raft-group.js';
import type { Serving } from './serving.js';

/** The parts of a server that its features use. */
export interface ServerParts extends ClusterChecks {
  readonly context: AgentContext;
  /** The data directory. Without one, nothing is stored on disk. */
  readonly dataDirectory: DataDirectory | undefined;
  readonly connections: ConnectionPool;
  readonly listener: PortListener;
  /** Asks callers of this server to open new connections for their further calls. */
  readonly askToRedial: RpcServer['askToRedial'];
  readonly router: FederationRouter;
  readonly group: RaftGroup;
  readonly consensus: Consensus;
  readonly serving: Serving;
  readonly holder: StateHolder;
  readonly lan: Serf;
  readonly wan: Serf | undefined;
  /** The pools of the segments that this server connects, by segment name. */
  readonly segments: ReadonlyMap<string, Serf>;
  /** Every gossip pool with members of other datacenters, except those of tenants. */
  readonly widePools: () => readonly Serf[];
  /** The servers in the LAN pool, with any status. The cost does not grow with the pool. */
  readonly lanServers: () => readonly SerfMember[];
  /** The members of the LAN pool and of all segments. */
  readonly members: DatacenterMembers;
  /** Their number, with any status. */
  readonly datacenterSize: () => number;
  /** The members that an operator has pruned in the last two minutes. No pool lists them. */
  readonly pruned: Pick<PrunedMembers, 'missingFrom'>;
  /**
   * Whether to trust a member's claim to be a server. If agents use TLS, it is false for a living
   * member that has not proven its identity by its certificate. Failed and left members are always
   * trusted.
   */
  readonly isBelieved: (member: PoolMember) => boolean;
  /**
   * Returns the reason why no entry of this log format may be written yet, or undefined if it may
   * be written.
   */
  readonly formatBlocker: (format: number) => string | undefined;
  /** Returns why full disks allow no writes, or undefined if they do. */
  readonly whyNoSpace: () => string | undefined;
  /** The heaps of the voters, as a leader knows them. Absent if this server's host has no heap. */
  readonly heaps?:
    | Pick<HeapGuard, 'isFilling' | 'checkRestore' | 'measureRestore' | 'withSecondState'>
    | undefined;
  /**
   * Sends requests to leaders and other datacenters. @throws RequestError `NOT_READY` while the
   * agent starts.
   */
  readonly requester: () => Requester;
  /**
   * Returns the server module (the server-only part) of another feature, and creates it at the first
   * call. Two modules that need each other must not call this while they are being created, only
   * later.
   */
  readonly use: <Module extends ServerModule>(create: CreateModule<Module>) => Module;
}

/**
 * The part of a feature that runs only on servers. All members are optional; the server calls those
 * that exist.
 */
export interface ServerModule {
  /** The functions that answer the feature's endpoints of kind `server`. */
  readonly answers?: readonly BoundEndpoint[];
  /**
   * Methods of the server port besides those of requests. They are answered at once, without the
   * checks, limits and forwarding of a request.
   */
  readonly methods?: readonly (readonly [name: string, handler: RpcHandler])[];
  /** Whether calls from a datacenter are refused without TLS, although the port takes plain text. */
  requiresTls?(datacenter: string): boolean;
  /** Called once, before any port of the server opens. */
  prepare?(): Promise<void>;
  /** Called once the feature can send and receive requests, before the gossip pools run. */
  connect?(requests: RequestPath): void;
  /** Called once during the server's start, after Raft and the gossip pools have started. */
  start?(): Promise<void> | void;
  /** Called when this server has become the leader. */
  begin?(): void;
  /** Called when this server is no longer the leader. */
  end?(): void;
  /**
   * Called when the servers in the LAN pool have changed, or when another server has proven its
   * identity.
   */
  membersChanged?(): void;
  /** Called instead of `membersChanged` when only these clients have changed. */
  clientsChanged?(clients: readonly PoolMember[]): void;
  /** Called when a reload has changed the configuration. */
  reloaded?(): void;
  /** Called when this server leaves the cluster, to tell other servers. */
  leave?(): Promise<void>;
  /** Called when the server stops, after `end`. */
  stop?(): Promise<void> | void;
  /** The feature's own gossip pools with members of other datacenters. */
  readonly widePools?: readonly Serf[];
  /** Its pools with tenants. They are no `widePools`, since a tenant can say anything of any member. */
  readonly tenantPools?: readonly Serf[];
  /** Whether new servers of the Raft group first wait without a vote. */
  readonly isProbationWanted?: boolean;
}

/** The functions that every server needs from its features. The agent's wiring names their sources. */
export interface FeatureServices extends Pick<ServerRole, 'callRules'> {
  /**
   * Checks a caller whose certificates come from no configured authority. Returns the reason to
   * refuse the caller, or undefined to accept it.
   */
  readonly strangerObjection: (shown: readonly Uint8Array[]) => string | undefined;
  readonly memberGuard: MemberGuard;
  readonly callerGuard: CallerGuard;
  readonly portGuard: PortGuard;
  /** Why the WAN pool takes no other datacenter; undefined if it does. */
  readonly linkRefusal: () => string | undefined;
}

/** Creates the server module of a feature. */
export type CreateModule<Module extends ServerModule = ServerModule> = (
  server: ServerParts,
) => Module;

/** The name of an endpoint, with the function that answers it. */
export type BoundEndpoint = readonly [
  name: string,
  answer: (request: never, caller: RequestCaller) => unknown,
];

/**
 * Connects an endpoint with the function that answers it, so that the compiler compares their
 * types.
 */
export function bind<Request, Response>(
  endpoint: ServerEndpoint<Request, Response>,
  answer: (request: Request, caller: RequestCaller) => Response | Promise<Response>,
): BoundEndpoint {
  return [endpoint.name, answer];
}
