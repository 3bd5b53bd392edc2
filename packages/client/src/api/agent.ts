import type { Coordinate } from './coordinate.js';
import type { FilterQuery, Float64, TextMap, Timestamp } from './shared.js';

/** A member of a gossip pool. */
export interface AgentMember {
  readonly Name: string;
  /** The address and the port on which it gossips. */
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: TextMap;
  /** 1 for alive, 2 for leaving, 3 for left, 4 for failed, and 0 for unknown. */
  readonly Status: number;
  /** The versions of the gossip protocol that it speaks. */
  readonly ProtocolMin: number;
  readonly ProtocolMax: number;
  readonly ProtocolCur: number;
  /** The versions of Serf's protocol that it speaks. */
  readonly DelegateMin: number;
  readonly DelegateMax: number;
  readonly DelegateCur: number;
}

/** The identity of an agent. */
export interface AgentSelfConfig {
  readonly Datacenter: string;
  readonly PrimaryDatacenter?: string;
  readonly NodeName: string;
  readonly NodeID: string;
  readonly Revision: string;
  readonly Server: boolean;
  /** The version of Consul whose API the agent speaks. */
  readonly Version: string;
  /** Absent for an agent of Consul. */
  readonly KonsulVersion?: string;
  /** The first second of 1970, since Konsul's builds have no date. */
  readonly BuildDate?: Timestamp;
  /** The address on which the agent listens for other agents. */
  readonly BindAddr?: string;
}

/** The description that an agent gives of itself. */
export interface AgentSelf {
  readonly Config: AgentSelfConfig;
  /** The agent's settings without secrets. Their names and forms may change in any release. */
  readonly DebugConfig: Readonly<Record<string, unknown>>;
  /** Null if coordinates are switched off. */
  readonly Coord: Coordinate | null;
  readonly Member: AgentMember;
  /** Figures as strings, in groups such as `raft` and `serf_lan`. */
  readonly Stats: Readonly<Record<string, TextMap>>;
  /** The metadata of the node. */
  readonly Meta: TextMap;
  /** Present if the agent serves xDS. It lists the tested releases of `envoy`, the newest first. */
  readonly xDS?: {
    readonly SupportedProxies: Readonly<Record<string, readonly string[]>>;
    /** The port with TLS if there is one, else that without. */
    readonly Port?: number;
    /** A port that is off is -1. */
    readonly Ports?: { readonly Plaintext: number; readonly TLS: number };
  };
}

/** The build of an agent. */
export interface AgentVersion {
  readonly SHA: string;
  /** The first second of 1970, since Konsul's builds have no date. */
  readonly BuildDate?: Timestamp;
  readonly HumanVersion: string;
  readonly FIPS: string;
}

/** The machine of an agent. */
export interface AgentHost {
  /** In bytes. */
  readonly Memory: { readonly total: number; readonly available: number; readonly used: number };
  readonly CPU: readonly {
    readonly cpu: number;
    readonly modelName: string;
    readonly mhz: Float64;
  }[];
  readonly Host: {
    readonly hostname: string;
    readonly os: string;
    readonly kernelVersion: string;
    /** In seconds. */
    readonly uptime: number;
  };
  /** In nanoseconds since 1970. */
  readonly CollectionTime: number;
  /** Konsul reports none. */
  readonly Errors: readonly Readonly<Record<string, unknown>>[] | null;
}

/** The metrics of one interval. */
export interface MetricsInfo {
  /** The start of the interval, such as `2026-11-20 19:47:00 +0000 UTC`. */
  readonly Timestamp: string;
  readonly Gauges: readonly GaugeValue[];
  /** Konsul reports none. */
  readonly Points: readonly { readonly Name: string; readonly Points: readonly Float64[] }[];
  readonly Counters: readonly SampledValue[];
  readonly Samples: readonly SampledValue[];
}

/** The last value of a gauge. */
export interface GaugeValue {
  readonly Name: string;
  readonly Value: Float64;
  readonly Labels: TextMap;
}

/** The values of a counter or a distribution within one interval. */
export interface SampledValue {
  readonly Name: string;
  readonly Count: number;
  /** The sum for each second. */
  readonly Rate: Float64;
  readonly Sum: Float64;
  readonly Min: Float64;
  readonly Max: Float64;
  readonly Mean: Float64;
  readonly Stddev: Float64;
  readonly Labels: TextMap;
}

/** The body that gives an agent a token of its own. */
export interface AgentToken {
  /** The secret. Empty to remove the token. */
  readonly Token: string;
}

/** The query parameter that chooses a gossip pool. */
export interface PoolQuery {
  /** Use the WAN pool instead of the LAN pool. */
  readonly wan?: boolean;
}

/** The routes of an agent as a process and as a member of the cluster. */
export interface AgentRoutes {
  'GET /v1/agent/self': { response: AgentSelf };
  /** Answers null for a pool that the agent is not in. */
  'GET /v1/agent/members': {
    query: PoolQuery &
      FilterQuery & {
        /** Only this network segment: empty for the default one, `_all` for all. */
        readonly segment?: string;
      };
    response: readonly AgentMember[] | null;
  };
  /** The answer is empty, or a notice in plain text. */
  'PUT /v1/agent/join/*address': { query: PoolQuery; response: Uint8Array };
  'PUT /v1/agent/leave': Record<never, never>;
  'PUT /v1/agent/force-leave/*name': {
    query: PoolQuery & {
      /** Remove the member from the list at once. */
      readonly prune?: boolean;
    };
  };
  'PUT /v1/agent/reload': {
    query: {
      /** Also accept a security file that would cut the agent off from its cluster. */
      readonly force?: boolean;
    };
  };
  'PUT /v1/agent/token/*name': { body: AgentToken };
  'GET /v1/agent/metrics': { response: MetricsInfo };
  /** The answer is empty unless `prometheus_retention_time` is set. */
  'GET /v1/agent/metrics?format=prometheus': { response: Uint8Array };
  'GET /v1/agent/metrics/prometheus': { response: Uint8Array };
  'GET /v1/agent/monitor': {
    query: {
      /** The lowest level to show: `trace`, `debug`, `info`, `warn` or `error`. */
      readonly loglevel?: string;
      /** Write each line as JSON. */
      readonly logjson?: boolean;
    };
    response: Uint8Array;
  };
  'GET /v1/agent/version': { response: AgentVersion };
  'GET /v1/agent/host': { response: AgentHost };
}
