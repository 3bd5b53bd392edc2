import type { Clock, Logger, Metrics, Network, Rng, TurnQueue } from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import type { DataDirectory } from '../config/data-directory.js';
import type { LocalServices } from '../features/data/catalog/local-services.js';
import type { AgentAuthorizer } from '../request/authorizer.js';
import type { Requester } from '../request/requester.js';
import type { Conditions } from '../telemetry/conditions.js';
import type { ReloadedDefinitions } from './definitions.js';

/** The settings that affect services and checks of this machine. */
export type LocalServicesConfig = Pick<
  AgentConfig,
  | 'datacenter'
  | 'nodeName'
  | 'nodeMeta'
  | 'segment'
  | 'advertiseAddress'
  | 'taggedAddresses'
  | 'isServer'
  | 'services'
  | 'checks'
  | 'acl'
  | 'ports'
  | 'enableScriptChecks'
  | 'enableLocalScriptChecks'
  | 'enableAgentTlsForChecks'
  | 'tls'
  | 'checkUpdateIntervalMs'
  | 'discardCheckOutput'
  | 'checkOutputBytesMax'
>;

export interface LocalServicesOptions {
  readonly config: LocalServicesConfig;
  readonly nodeId: string;
  /** Sends requests to the catalogue. */
  readonly requester: Requester;
  /** Decides which outputs an alias check may copy. */
  readonly authorizer: AgentAuthorizer;
  /**
   * The number of members in the LAN pool. The larger the pool, the more this agent spreads its
   * requests over time.
   */
  readonly clusterSize: () => number;
  /**
   * Limits the total time for which long-running tasks keep the event loop busy. Default: a
   * separate limit for the local services.
   */
  readonly turns?: TurnQueue;
  /** The token of an enrolled machine; empty or absent: there is none. */
  readonly machineToken?: () => string;
  /** Carries HTTP and TCP probes without TLS. Default: the real machine's network. */
  readonly probeNetwork?: Network | undefined;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly conditions: Conditions;
  /** The directory that stores registrations; absent: they are lost when the agent stops. */
  readonly dataDirectory?: Pick<DataDirectory, 'path' | 'disk' | 'writes'>;
}

/**
 * The services and checks of this machine, with the parts that run the checks and update the
 * catalogue.
 */
export interface LocalServicesRuntime extends LocalServices {
  /**
   * Registers the configured services and checks, and those that the API had registered before a
   * restart. Then starts the checks and the updates of the catalogue, without waiting for them.
   *
   * @throws AgentError `INVALID_CONFIG` for a configured service or check that cannot be
   * registered.
   */
  start(): Promise<void>;
  /**
   * Applies services, checks and node metadata of a new configuration. All other settings stay as
   * they are.
   *
   * @throws AgentError `INVALID_CONFIG` for a service or check that cannot be registered; nothing
   * was changed.
   */
  reload(config: ReloadedDefinitions): Promise<void>;
  /**
   * Stops the checks and the updates of the catalogue. This machine's entries stay in the
   * catalogue. Resolves once no file is being written.
   */
  stop(): Promise<void>;
  /**
   * Stops the updates of the catalogue alone. An agent calls this before it leaves: the servers
   * remove its node, and any later write would put the node back, with nobody to keep it current.
   */
  stopSyncing(): void;
  /** Whether the catalogue refuses this agent because another machine has its name or node id. */
  isNodeTaken(): boolean;
  /** Updates the catalogue soon, because a new server can be reached. */
  serverAppeared(): void;
  /** Compares soon at any size, because the link, the token or the servers' data may be lost. */
  doubtSync(): void;
  /** Compares everything with the catalogue again, because a backup has replaced it. */
  catalogRestored(): void;
  /** Compares everything with the catalogue again, because the agent's own tokens have changed. */
  tokensChanged(): void;
  /** Resolves once the catalogue has the changes made so far, or after a moment if it cannot be reached. */
  synced(): Promise<void>;
  /** Whether no change of this check waits to be sent to the catalogue. */
  isCheckSynced(id: string): boolean;
  /**
   * Returns the token with which a service was registered. An empty text means the default token,
   * and undefined means that the service does not exist.
   */
  tokenOf(serviceId: string): string | undefined;
}
