import type {
  Clock,
  Disk,
  Logger,
  Metrics,
  Network,
  Rng,
  TurnQueue,
} from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import type { AgentHost, HostHeap, Offload } from '../host.js';
import type { Tracer } from '../request/tracer.js';
import type { AgentConditions } from '../telemetry/conditions.js';
import type { Keyrings } from './gossip/keyrings.js';

/** The context that all parts of one agent share: its configuration and identity, its host and its telemetry. */
export interface AgentContext {
  readonly config: AgentConfig;
  readonly nodeId: string;
  readonly keyrings: Keyrings;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly disk: Disk;
  /** If it is absent, the agent uses the machine's sockets. */
  readonly network?: Network | undefined;
  readonly probeNetwork?: AgentHost['probeNetwork'];
  readonly hasAddress?: AgentHost['hasAddress'];
  /** If it is absent, a server neither reports its heap nor refuses writes for a full one. */
  readonly heap?: HostHeap | undefined;
  /** The factor for the bounds of the caches, at most 1. Default 1. */
  readonly cacheShare?: number | undefined;
  /** The caches of long lists grow with it. */
  readonly heapLimitBytes?: number | undefined;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly conditions: AgentConditions;
  /** Sends traces. If it is absent, the agent sends none. */
  readonly tracer?: Tracer | undefined;
  /** The queue of `clock`, in which all long work waits for its turns of the event loop. */
  readonly turns: TurnQueue;
  readonly offload: Offload;
}
