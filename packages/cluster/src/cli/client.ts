import { type ConnectionPool, createConnectionPool, isRpcError, type Peer } from '@konsul/rpc';
import { type Endpoint, formatEndpoint, silentLogger } from '@konsul/runtime/internal';
import { reasonOf } from '../errors.js';
import { chainFault } from '../node/certificate-chain.js';
import { chainIn } from '../node/certificate-watch.js';
import { type ListedMember, STATUS_OF_ALL_METHOD } from '../node/status-service.js';
import { tlsRefusalOf } from '../node/tls-refusal.js';
import { textOfBytes } from '../wire/json.js';
import type { Context } from './context.js';
import { inCommandTerms, type Settings } from './settings.js';

/** The command's connections to members. It only dials: it has no port, and no part in gossip. */
export class Client {
  readonly context: Context;
  readonly settings: Settings;
  readonly pool: ConnectionPool;
  /** Fires at `close`. */
  readonly signal: AbortSignal;
  readonly #closing = new AbortController();

  constructor(context: Context, settings: Settings) {
    this.context = context;
    this.settings = settings;
    this.signal = this.#closing.signal;
    this.pool = createConnectionPool({
      identity: { datacenter: settings.clusterName, nodeName: 'konsul-cluster' },
      tls: settings.tls,
      network: context.network,
      dialTimeoutMs: settings.timeoutMs,
      clock: context.clock,
      logger: silentLogger,
    });
  }

  peerAt({ host, port }: Endpoint): Peer {
    return { host, port, datacenter: this.settings.clusterName };
  }

  /** Lets one member ask all members for their status. Rejects with an RpcError. */
  async statusOfAll(at: Endpoint): Promise<readonly ListedMember[]> {
    const { timeoutMs } = this.settings;
    const body = Buffer.from(String(timeoutMs));
    // The dial, the member's wait for the others, and its answer may each take that long.
    const options = { timeoutMs: 3 * timeoutMs };
    const answer = await this.pool.call(this.peerAt(at), STATUS_OF_ALL_METHOD, body, options);
    return JSON.parse(textOfBytes(answer));
  }

  /** A sentence on why a call to the member at an address has failed. */
  explain(at: Endpoint, error: unknown): string {
    const address = formatEndpoint(at);
    const refusal = tlsRefusalOf(address, error, this.#certificateFault());
    if (refusal === undefined) return `the member at ${address} has failed: ${reasonOf(error)}`;
    const isUntrusted =
      refusal.code === 'WRONG_SECRET' && isRpcError(error) && error.dialPhase === 'tls';
    return isUntrusted
      ? `the member at ${address} has another secret, or a certificate from another CA`
      : inCommandTerms(refusal.detail);
  }

  /** Ends all dials and calls. */
  close(): Promise<void> {
    this.#closing.abort();
    return this.pool.close();
  }

  #certificateFault(): string | undefined {
    const { tls } = this.settings;
    return tls && chainFault(chainIn(tls), this.context.clock.wallMs());
  }
}
