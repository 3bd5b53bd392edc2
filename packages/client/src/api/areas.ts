import type { ReadQuery, Timestamp } from './shared.js';

/** A gossip pool of the servers of this datacenter and those of one other. */
export interface Area {
  /** Generated at the creation. The peer's side of the area has another one. */
  readonly ID: string;
  /** The datacenter at the other end. It cannot be changed. */
  readonly PeerDatacenter: string;
  /** Addresses of the peer's servers, which are joined until one answers. */
  readonly RetryJoin: readonly string[] | null;
  /**
   * Whether the connections with the peer must be encrypted. Default: true if the servers have
   * certificates.
   */
  readonly UseTLS: boolean;
  /** The datacenters to which the peer's calls are relayed. */
  readonly RelayTo?: readonly string[];
  /** The peer is a tenant, which this datacenter does not trust. Absent means false. */
  readonly Tenant?: boolean;
  /** Requests and overviews take this datacenter's tokens over this area, also outside of the federation. Absent means false. */
  readonly TokenInOverviews?: boolean;
}

/** The result of joining one address. */
export interface AreaJoinResponse {
  /** One of the addresses in the request. */
  readonly Address: string;
  /** Whether a server of the area answered there. If not, `Error` says why. */
  readonly Joined: boolean;
  /** Empty if the join succeeded. */
  readonly Error: string;
}

/** A server in a network area. */
export interface AreaMember {
  /** The id of the server's node; empty if it announces none. */
  readonly ID: string;
  /** The server's name in the area's gossip pool. */
  readonly Name: string;
  /** The host that the server announces in the area. */
  readonly Addr: string;
  /** The port that the server announces in the area. */
  readonly Port: number;
  /** The server's own: this one or the peer. */
  readonly Datacenter: string;
  /** Always `server`. */
  readonly Role: string;
  /** The version of the server's program. */
  readonly Build: string;
  /** The version of Consul's protocol that the server announces; 0 if it announces none. */
  readonly Protocol: number;
  /** `alive`, `leaving`, `left` or `failed`. */
  readonly Status: string;
  /** The round trip from the answering server, in nanoseconds; -1 if it is unknown. */
  readonly RTT: number;
}

/** A reason why a server of another datacenter cannot be called directly. */
export interface ReachFailure {
  /** A word for the kind of failure. Later releases may add words. */
  readonly Type: string;
  /** Empty if the failure concerns the whole datacenter. */
  readonly Server: string;
  /** When the failure began; null if that is unknown. */
  readonly Since: Timestamp | null;
  /** The cause in words, for people. */
  readonly Reason: string;
}

/** Another datacenter, and the route to it. */
export interface ReachedDatacenter {
  /** The name of the target. */
  readonly Datacenter: string;
  /** The datacenters that calls pass through, ending with the target; empty if there is no route. */
  readonly Route: readonly string[];
  /** The estimated round trip, in nanoseconds; -1 if there is no route. */
  readonly RTT: number;
  /** The reasons why direct calls fail. A route through a relay may work all the same. */
  readonly Failures: readonly ReachFailure[];
  /** Whether it is a tenant of the answering datacenter. Absent means false. */
  readonly Tenant?: boolean;
}

/** A cluster that has claimed the name of a datacenter. */
export interface DatacenterCluster {
  /** The name that it has claimed. */
  readonly Datacenter: string;
  /** The cluster's id. A backup that is restored on new servers gets a new one. */
  readonly ID: string;
  /**
   * `admitted`, `checking`, `duplicate`, `replaced`, `disputed` or `rejected`. The answering cluster
   * is `unchallenged` until it hears of another one with its name.
   */
  readonly Status: string;
  /** The addresses at which its servers were seen, the newest first. */
  readonly Addresses: readonly string[];
  /** Whether it is the cluster that answers. */
  readonly Local: boolean;
}

/** How far an operator's choice of a cluster has spread. */
export interface ClusterAdmission {
  /** The directly linked datacenters that hold the choice. */
  readonly Confirmed: readonly string[];
  /** The directly linked datacenters that have not confirmed it within five seconds. */
  readonly Unconfirmed: readonly string[];
}

/** The routes of network areas, and of the routes between datacenters. */
export interface AreaRoutes {
  'GET /v1/operator/area': { query: ReadQuery; response: readonly Area[] };
  'POST /v1/operator/area': {
    body: Pick<Area, 'PeerDatacenter'> & Partial<Area>;
    response: { readonly ID: string };
  };
  /** Answers with a list of one area, or 404. */
  'GET /v1/operator/area/:id': { query: ReadQuery; response: readonly Area[] };
  /**
   * A missing field keeps its value. `ID` and `PeerDatacenter` cannot change. Without `force`, `UseTLS` is
   * not turned on while a server of the area refuses TLS; `Unchecked` names those that did not answer.
   */
  'PUT /v1/operator/area/:id': {
    query: { readonly force?: boolean };
    body: Partial<Area>;
    response: { readonly ID: string; readonly Unchecked?: readonly string[] };
  };
  'DELETE /v1/operator/area/:id': Record<never, never>;
  'PUT /v1/operator/area/:id/join': {
    body: readonly string[];
    response: readonly AreaJoinResponse[];
  };
  'GET /v1/operator/area/:id/members': { response: readonly AreaMember[] };
  'GET /v1/operator/clusters': { response: readonly DatacenterCluster[] };
  'PUT /v1/operator/clusters/admit': {
    query: { name: string; cluster: string };
    response: ClusterAdmission;
  };
  'GET /v1/operator/reach': { response: readonly ReachedDatacenter[] };
}
