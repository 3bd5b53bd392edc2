import type { ConsistencyQuery, ReadMetadata, ReadQuery } from './shared.js';

/** The size of one datacenter's catalog. */
export interface ServiceUsage {
  /** The number of nodes in the catalog. */
  readonly Nodes: number;
  /** The number of different service names. */
  readonly Services: number;
  /** The number of instances of all services. */
  readonly ServiceInstances: number;
  /** The instances that take part in the service mesh, by kind. */
  readonly ConnectServiceInstances: Readonly<Record<string, number>>;
  /** The instances that are no servers, proxies or gateways. */
  readonly BillableServiceInstances: number;
}

/** The sizes of catalogs. */
export interface OperatorUsage extends Partial<ReadMetadata> {
  /** By datacenter. Unreachable datacenters are missing. */
  readonly Usage: Readonly<Record<string, ServiceUsage>>;
  readonly ResultsFilteredByACLs: boolean;
}

/** The work of a server for one caller or one endpoint. */
export interface LoadCost {
  /** The accessor of the token. Empty without access control, and for calls that need no token. */
  readonly AccessorID: string;
  /** The agent that sent most of it. Empty for the server itself, and without `node:read`. */
  readonly Node: string;
  /** The datacenter that sent most of it, if that is another one. */
  readonly Datacenter: string;
  /** For a caller, its costliest endpoint. Empty for the sum of callers beyond the server's table. */
  readonly Endpoint: string;
  /** The number of calls within `SpanMs`. */
  readonly Calls: number;
  /** The calls that were refused because of overload. */
  readonly Refused: number;
  /** The bytes of requests and answers between agents. */
  readonly Bytes: number;
  /** The time of reading and encoding, plus 0.1 ms for each call and 5 ms for each megabyte. */
  readonly TimeMs: number;
}

/** The recent work of one server. */
export interface ServerLoad {
  /** The name of its node. */
  readonly Server: string;
  /** Why the server could not be asked; empty if it answered. */
  readonly Error: string;
  /** The time that the costs cover: 30 to 60 s, or less after a start. */
  readonly SpanMs: number;
  /** The requests that wait for their turn. */
  readonly Waiting: number;
  /** The longest delay of the event loop in about the last minute. */
  readonly LagMs: number;
  /** The 20 costliest callers, the costliest first. */
  readonly Callers: readonly LoadCost[];
  /** The 20 costliest endpoints, each with its costliest caller. */
  readonly Endpoints: readonly LoadCost[];
}

/** Says that a row of an import was left out, or was stored differently than it was sent. */
export interface ImportRemark {
  /** The row's position in the import. */
  readonly Position: number;
  /** True if the row was not stored; false if it was stored with a change. */
  readonly LeftOut: boolean;
  /** The reason or the change, in words. */
  readonly Text: string;
}

/** The differences between a backup and the present data, for one kind of entries. */
export interface RestoreDifference {
  /** A name in the plural, such as `keys` or `global tokens`. */
  readonly Kind: string;
  /** The number of entries that the backup has and the present data lacks. */
  readonly OnlyInBackup: number;
  /** The number of entries that both have, with different contents. */
  readonly Different: number;
  /** The number of present entries that the backup lacks. */
  readonly NotInBackup: number;
}

/** The effects that a restore would have, by the data and the links of this moment. */
export interface RestorePlan {
  /** The one whose data would be replaced. */
  readonly Datacenter: string;
  /** The ID of the running cluster, to compare with that in the backup. Empty if it is unknown. */
  readonly ClusterID: string;
  /** The backup's federation: `same` as the running one, `other`, or `none`. */
  readonly BackupFederation: string;
  /** The differences that the restore undoes. Kinds without a difference are left out. */
  readonly Replaced: readonly RestoreDifference[];
  /**
   * `replaced`: no other datacenter shares the global data. `merged`: this datacenter stays the
   * primary, and takes the later writes from the others. `copied`: it copies the primary's data.
   * `rejoined`: it has no federation, and returns to that of the backup.
   */
  readonly GlobalData: string;
  /** The differences in the global data that the restore does not undo. Empty for `rejoined`. */
  readonly NotRestored: readonly RestoreDifference[];
  /**
   * The backup's global entries that differ, and come from writes that this datacenter never had. For
   * `merged` without `ForeignMerged`, all of its global entries.
   */
  readonly Foreign: number;
  /** Whether these entries enter the federation's data. If not, they are set aside. */
  readonly ForeignMerged: boolean;
  /** The number of running network areas, which stay. */
  readonly KeptAreas: number;
  /** The number of enforced regions, which stay. */
  readonly KeptRegions: number;
  /** The present primary, or for `rejoined` that of the backup. Empty without a federation. */
  readonly Primary: string;
  /** `stays`, `moves` or `unknown`. Empty without a federation. */
  readonly PrimaryAfter: string;
  /** The datacenters that can be elected, if the primary moves. */
  readonly Candidates: readonly string[];
  /** Whether this datacenter loses its vote until it has caught up. */
  readonly LosesVote: boolean;
  /** The members that do not answer. For `rejoined`, all other members. */
  readonly Silent: readonly string[];
  /** The reason why the restore needs `force`; empty if it does not. */
  readonly NeedsForce: string;
  /** The reason why the restore needs `recover`; missing if it does not. */
  readonly NeedsRecover?: string;
  /** Whether the cluster is isolated afterwards. */
  readonly Isolated?: boolean;
  /** The addresses of other datacenters that the servers dial afterwards. */
  readonly Dialled?: readonly string[];
  /**
   * The other members of the backup's federation, if the datacenter stays out of it because none of
   * them has contacted the servers.
   */
  readonly UnheardMembers?: readonly string[];
}

/** The routes about a datacenter as a whole: its servers, its size and its snapshots. */
export interface StatusRoutes {
  /** Answers `host:port`, or an empty string while there is no leader. */
  'GET /v1/status/leader': { response: string };
  'GET /v1/status/peers': { response: readonly string[] };
  /** Answers 503 with the reason if the server is not ready. */
  'GET /v1/status/ready': { response: boolean };
  'GET /v1/operator/top': { response: readonly ServerLoad[] };
  'GET /v1/operator/usage': {
    query: ReadQuery & {
      /** Include every datacenter that can be reached. */
      readonly global?: boolean;
    };
    response: OperatorUsage;
  };
  'GET /v1/snapshot': { query: ConsistencyQuery; response: Uint8Array };
  'PUT /v1/snapshot': {
    query: {
      /** Restore even if the loss of this datacenter's vote stops the global writes of the federation. */
      readonly force?: boolean;
      /**
       * Restore another cluster's backup even if this datacenter is linked with others afterwards, and
       * go on if the present state cannot be saved.
       */
      readonly recover?: boolean;
      /** Refused. Use `PUT /v1/snapshot/isolated`. */
      readonly isolated?: boolean;
    };
    body: Uint8Array;
  };
  /** Refused if the cluster is linked with another datacenter. */
  'PUT /v1/snapshot/isolated': {
    query: {
      /** Go on if the present state cannot be saved. */
      readonly recover?: boolean;
    };
    body: Uint8Array;
  };
  /** Answers 403 if the caller may not restore a snapshot. */
  'GET /v1/snapshot/check': Record<never, never>;
  /** Takes the same archive as `PUT /v1/snapshot`, and changes nothing. */
  'PUT /v1/snapshot/plan': {
    query: {
      /** Plan `PUT /v1/snapshot/isolated`. */
      readonly isolated?: boolean;
    };
    body: Uint8Array;
    response: RestorePlan;
  };
  'PUT /v1/snapshot/import': { body: Uint8Array; response: readonly ImportRemark[] };
}
