import type { Keyring } from '@konsul/swim';
import type { AgentConfig } from '../config/agent-config.js';
import type { DataDirectory } from '../config/data-directory.js';
import type { AgentPhase } from '../control/service-manager.js';
import type { AgentHost, Host } from '../host.js';
import type { ClientIdentity } from '../own-certificate/client-certificate.js';
import type { Requester } from '../request/requester.js';
import type { AgentLogger } from '../telemetry/agent-logger.js';
import type { AgentConditions } from '../telemetry/conditions.js';

// These files add fields to the types of `Requester`, so the published declarations must reach them.
export type {} from '../features/global/federation/global-rights.js';
export type {} from '../features/global-rule.js';
export type {} from '../features/residency.js';
export type {} from '../kit/access-rules.js';

/** Functions and objects that the program which embeds an agent provides. */
export interface AgentOptions {
  readonly logger: AgentLogger;
  /** The clock, randomness, disk and network of the agent. Default: those of the real machine. */
  readonly host?: AgentHost;
  /**
   * Reads the configuration again when a reload is requested over HTTP. Default: the configuration that
   * the agent was started with.
   */
  readonly loadConfig?: () => Promise<AgentConfig>;
  /**
   * Called every 30 s to find changes that await a reload; the result is not applied. It may resolve
   * to undefined if nothing has changed since its last call. Default: the agent does not look.
   */
  readonly loadChangedConfig?: (() => Promise<AgentConfig | undefined>) | undefined;
  /**
   * Called when the agent is ready (it answers, and has joined its pool if that is configured), at
   * the beginning and end of each reload, and when the agent begins to stop.
   */
  readonly onPhase?: (phase: AgentPhase) => void;
}

/** The options of an agent, plus functions of the program that embeds it. */
export interface RunOptions extends AgentOptions {
  readonly host: Host;
  readonly conditions: AgentConditions;
  /** The open data directory, which the agent releases when it stops. */
  readonly dataDirectory: DataDirectory | undefined;
  /** Reads the agent's configuration files again and applies them. Resolves with the keys that need a restart. */
  readonly reloadAnew: (options: ReloadOptions) => Promise<readonly string[]>;
  /**
   * Stops the agent, makes its server the only member of its Raft group, and starts the agent
   * again.
   */
  readonly recover: () => void;
  /**
   * Manages the TLS certificate that the servers issue to this client agent; undefined if the agent
   * does not get its certificate from them.
   */
  readonly certificate: ClientIdentity | undefined;
}

/** The options of a reload. */
export interface ReloadOptions {
  /**
   * Apply a security setting even if the agent could then no longer reach its cluster. Default
   * false.
   */
  readonly isForced?: boolean;
}

/** A configuration, or a function that reads one. The agent reports a failure of that function. */
export type ConfigOrLoader = AgentConfig | (() => Promise<AgentConfig>);

/** A running agent. `await using` stops it, without a leave. */
export interface Agent extends AsyncDisposable {
  readonly nodeId: string;
  /**
   * Whether gossip is encrypted, with the configured key or with one that is stored from an earlier
   * start.
   */
  readonly isGossipEncrypted: boolean;
  /** The current configuration. A reload changes parts of it. */
  readonly config: AgentConfig;
  /** Sends requests to the servers. Undefined while the agent starts. */
  readonly requester: Requester | undefined;
  /**
   * Tells the other members that the agent leaves, then stops. A server first answers requests for
   * `performance.leave_drain_time`, unless `stop` is called.
   */
  leave(): Promise<void>;
  /** Stops without announcing a leave, so the other members treat it as a crash. */
  stop(): Promise<void>;
  /**
   * Applies the settings that may change at run time, such as services and checks, node metadata,
   * limits, the log's level and certificates. Settings that need a restart are logged.
   *
   * Rejects with an AgentError `INVALID_CONFIG` when a setting cannot be used; all settings then
   * stay as they were.
   */
  reload(config: ConfigOrLoader, options?: ReloadOptions): Promise<void>;
  /**
   * Resolves with an exit code if the agent stops on its own: 0 after a leave requested over HTTP,
   * 1 after a fault or when its join attempts are used up. A call of `leave` or `stop` does not
   * resolve it.
   */
  readonly stopped: Promise<number>;
}

/** One run of an agent. An {@link Agent} outlives its runs, since a recovery starts a new one. */
export type AgentRun = Omit<Agent, 'gateway' | 'reload' | keyof AsyncDisposable> & {
  reload(config: AgentConfig): Promise<void>;
  /** The keys of the LAN pool. */
  readonly keyring: Keyring | undefined;
};
