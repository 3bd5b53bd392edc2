import type { ConnectionPool } from '@konsul/rpc';
import {
  type Clock,
  createOccasionalLog,
  type Logger,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { dialsWithTls } from '../config/tls-material.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

/**
 * The wait before a server that failed to prove its identity is tested again. It is short, so that
 * the server is accepted soon after it is restarted with the right certificates.
 */
const RETRY_MS = 5000;
const DIAL_TIMEOUT_MS = 5000;
/**
 * Maximum number of simultaneous tests: a member of the gossip pool can invent any number of
 * servers.
 */
const DIAL_COUNT_MAX = 16;

export interface ServerProofsOptions {
  readonly config: Pick<AgentConfig, 'datacenter' | 'nodeName' | 'tls'>;
  readonly nodeId: string;
  readonly connections: Pick<ConnectionPool, 'open'>;
  /** Called when a server that was not trusted before has proven its identity. */
  readonly onProven: () => void;
  /** Called when a server that has failed may be tested again. Nothing else may ask for a minute. */
  readonly onRetryDue: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Verifies that members which claim to be servers of this datacenter really are. Any holder of the
 * gossip key can make that claim, so this class connects to the member's server port and checks its
 * certificate.
 *
 * If agents do not use certificates, every member is trusted.
 */
export class ServerProofs {
  readonly #options: ServerProofsOptions;
  readonly #log: OccasionalLog;
  readonly #proven = new Set<string>();
  readonly #asked = new Set<string>();
  /** Servers that failed to prove their identity, and are not tested again yet. */
  readonly #failed = new Set<string>();

  constructor(options: ServerProofsOptions) {
    this.#options = options;
    this.#log = createOccasionalLog(options);
  }

  /**
   * Whether a member's claim to be a server is trusted. True if the member has proven its identity,
   * and also for a client, for this server itself, and if agents do not use TLS. For a server that
   * was not tested yet, it returns false and starts the test; `onProven` is called if the server
   * passes.
   */
  isCredible(member: PoolMember): boolean {
    const { config, nodeId } = this.#options;
    const tags = decodeServerTags(member.tags);
    if (tags === undefined || !dialsWithTls(config)) return true;
    const { id, rpcPort } = tags;
    const { name, endpoint } = member;
    if (name === config.nodeName && id === nodeId) return true;
    const peer = { host: endpoint.host, port: rpcPort, datacenter: config.datacenter };
    const key = JSON.stringify([id, name, peer.host, peer.port]);
    if (this.#proven.has(key)) return true;
    if (this.#mayAsk(key)) void this.#ask(key, peer, { id, name });
    return false;
  }

  #mayAsk(key: string): boolean {
    return !this.#asked.has(key) && !this.#failed.has(key) && this.#asked.size < DIAL_COUNT_MAX;
  }

  async #ask(
    key: string,
    peer: Parameters<ConnectionPool['open']>[0],
    said: { readonly id: string; readonly name: string },
  ): Promise<void> {
    const { connections, clock, onProven, onRetryDue } = this.#options;
    this.#asked.add(key);
    try {
      const options = { dialTimeoutMs: DIAL_TIMEOUT_MS };
      const { stream, identity } = await connections.open(peer, 'rpc', options);
      stream.destroy();
      const { nodeId, nodeName } = identity;
      if (nodeId !== said.id || nodeName !== said.name) {
        throw new Error(`its server port is that of ${nodeName} (${nodeId})`);
      }
      this.#proven.add(key);
    } catch (error) {
      this.#failed.add(key);
      clock.schedule(clock.nowMs() + RETRY_MS, () => {
        this.#failed.delete(key);
        onRetryDue();
      });
      const text = 'a member says that it is a server of this datacenter, and does not prove it';
      this.#log.warn(key, text, { name: said.name, address: peer.host, error });
    } finally {
      this.#asked.delete(key);
    }
    if (this.#proven.has(key)) onProven();
  }
}

/**
 * Makes a function that says whether a member's claim to be a server is trusted; it returns true
 * for a client. `judgeAgain` is called when a member has proven to be a server, or may try again.
 */
export function askingServers(
  context: Omit<ServerProofsOptions, 'connections' | 'onProven' | 'onRetryDue'>,
  connections: ServerProofsOptions['connections'],
  judgeAgain: () => void,
): (member: PoolMember) => boolean {
  const proofs = new ServerProofs({
    ...context,
    connections,
    onProven: judgeAgain,
    onRetryDue: judgeAgain,
  });
  return (member) => proofs.isCredible(member);
}
