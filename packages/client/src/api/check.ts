import type { Duration, RaftIndexes } from './shared.js';

/** The result of a check. */
export type CheckStatus = 'passing' | 'warning' | 'critical';

/** A check of a node or of a service instance. Its indexes are 0 unless it is from the catalog. */
export interface HealthCheck extends RaftIndexes {
  readonly Node: string;
  /** Unique on the check's node. */
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: CheckStatus;
  /** Human-readable notes. For a maintenance, its reason. */
  readonly Notes: string;
  /** The output of the last run. */
  readonly Output: string;
  /** Empty for a check of the node. */
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly ServiceTags: readonly string[] | null;
  /** How the check tests, such as `ttl` or `http`. */
  readonly Type: string;
  /** Empty unless an agent runs the check at intervals. */
  readonly Interval?: Duration;
  readonly Timeout?: Duration;
  /** The port by which a proxy exposes the check; 0 for none. */
  readonly ExposedPort?: number;
  readonly Definition: HealthCheckDefinition;
}

/** The settings that the checks of agents and of the catalog have in common. */
export interface CheckProbe {
  /** The URL to request. */
  readonly HTTP?: string;
  readonly Method?: string;
  readonly Body?: string;
  readonly Header?: Readonly<Record<string, readonly string[]>>;
  readonly DisableRedirects?: boolean;
  /** The `host:port` to connect to. */
  readonly TCP?: string;
  readonly TCPUseTLS?: boolean;
  /** The `host:port` to send a datagram to. */
  readonly UDP?: string;
  /** The `host:port/service` to ask by gRPC's own health check. */
  readonly GRPC?: string;
  readonly GRPCUseTLS?: boolean;
  /** The `host:port` to send an HTTP/2 ping to. */
  readonly H2PING?: string;
  readonly H2PingUseTLS?: boolean;
  /** The name that the certificate must be for. */
  readonly TLSServerName?: string;
  readonly TLSSkipVerify?: boolean;
  /** The container in which the program runs. */
  readonly DockerContainerID?: string;
  /** A shell of that container. */
  readonly Shell?: string;
  /** The node whose health the check copies. */
  readonly AliasNode?: string;
  /** The service whose health the check copies. */
  readonly AliasService?: string;
  /** The time from the end of one run to the start of the next. */
  readonly Interval?: Duration;
  /** The timeout of one run. */
  readonly Timeout?: Duration;
  /** The service is removed when the check has been critical for this time. */
  readonly DeregisterCriticalServiceAfter?: Duration;
  /** The largest output, in bytes. */
  readonly OutputMaxSize?: number;
}

/** How a check in the catalog tests. The catalog stores this for external monitors. */
export interface HealthCheckDefinition extends CheckProbe {
  /** The program to run, with its arguments. */
  readonly ScriptArgs?: readonly string[];
  readonly OSService?: string;
  /** For a check of the type `session`: it passes while a session with this name exists. */
  readonly SessionName?: string;
  /** In nanoseconds. */
  readonly TTL?: number;
}

/** A check that an agent runs. It has exactly one way to test, such as `TTL` or `HTTP`. */
export interface AgentServiceCheck extends CheckProbe {
  /** Default: derived from the id of the service, or the check's name. */
  readonly CheckID?: string;
  readonly Name?: string;
  readonly Notes?: string;
  /** The status until the first result. Default: `critical`. */
  readonly Status?: CheckStatus;
  /** The check turns critical unless a report arrives within this time. */
  readonly TTL?: Duration;
  /** The program to run, with its arguments. */
  readonly Args?: readonly string[];
  /** The statuses with which an HTTP check passes. Default: 200 to 299. Consul lacks this field. */
  readonly ExpectedStatuses?: readonly number[];
  /** A string that the body of the HTTP response must contain. Consul lacks this field. */
  readonly ExpectedText?: string;
  /** The number of good results in a row before the check passes. */
  readonly SuccessBeforePassing?: number;
  /** The number of bad results in a row before the check warns. */
  readonly FailuresBeforeWarning?: number;
  /** The number of bad results in a row before the check is critical. */
  readonly FailuresBeforeCritical?: number;
  /** The token with which the agent writes the check into the catalog. Default: the caller's. */
  readonly Token?: string;
}

/** The body that adds a check to an agent. */
export interface AgentCheckRegistration extends AgentServiceCheck {
  /** The same as `CheckID`. */
  readonly ID?: string;
  readonly Name: string;
  /** The instance that the check tests. Default: the node. */
  readonly ServiceID?: string;
}

/** A report to a TTL check. */
export interface CheckUpdate {
  readonly Status: CheckStatus;
  readonly Output?: string;
}
