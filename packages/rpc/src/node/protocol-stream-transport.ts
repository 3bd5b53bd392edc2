import {
  type ByteStream,
  type ConnectOptions,
  checkOptions,
  disposable,
  type Endpoint,
  isError,
  type ListenOptions,
  type OptionRules,
  option,
  type StreamTransport,
} from '@konsul/runtime/internal';
import type { Hello, ProtocolName } from '../core/hello.js';
import { isRpcError, RpcError, refuseOption } from '../errors.js';
import type { Peer } from './dialer.js';
import { OwnedStream } from './owned-stream.js';
import type { ConnectionPool } from './pool.js';
import type { PortListener } from './port-listener.js';
import type { ProtocolRoute } from './protocol-route.js';

export interface ProtocolStreamTransportOptions {
  readonly protocol: ProtocolName;
  /**
   * The listener of the shared port. Its owner must call `listen` on it. Unless `localEndpoint` is
   * given, it must be listening before this transport's own `listen` is called.
   */
  readonly listener: PortListener;
  readonly pool: ConnectionPool;
  /** The network area of these streams. Default none. */
  readonly area?: string;
  /**
   * Accepts only servers of these datacenters, see {@link ProtocolRoute}. Default: the pool's own
   * datacenter. Required with `peerOf`.
   */
  readonly fromDatacenters?: readonly string[];
  /**
   * Accepts only connections with TLS, or only those without, see {@link ProtocolRoute}. Default:
   * as the port does.
   */
  readonly isEncrypted?: boolean;
  /** Whether to refuse a connection without TLS, see {@link ProtocolRoute}. Default: no. */
  readonly requiresTls?: (hello: Hello) => boolean;
  /** The address at which peers reach this process, if it differs from the listener's. */
  readonly localEndpoint?: Endpoint;
  /**
   * Turns an address into a `Peer` with whatever else is known of it. Default: the peer is in this
   * datacenter.
   */
  readonly peerOf?: (endpoint: Endpoint) => Peer;
}

const RULES: OptionRules<ProtocolStreamTransportOptions> = {
  required: {
    protocol: option.text,
    listener: option.methods<PortListener>('handle'),
    pool: option.methods<ConnectionPool>('open'),
  },
  optional: {
    area: option.text,
    fromDatacenters: option.texts,
    isEncrypted: option.flag,
    requiresTls: option.callback,
    localEndpoint: option.endpoint,
    peerOf: option.callback,
  },
};

/**
 * Creates a runtime `StreamTransport` for one protocol of the shared port. Protocols written for
 * that interface, such as consensus or gossip, then run over the server port unchanged.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function createProtocolStreamTransport(
  options: ProtocolStreamTransportOptions,
): StreamTransport & AsyncDisposable {
  checkOptions(options, RULES, refuseOption);
  if (options.peerOf !== undefined && options.fromDatacenters === undefined)
    refuseOption(
      "peerOf may dial other datacenters. Add fromDatacenters with all whose servers may open a stream, such as ['dc1', 'dc2']",
    );
  return disposable(new ProtocolStreams(options));
}

class ProtocolStreams implements StreamTransport {
  readonly #options: ProtocolStreamTransportOptions;
  readonly #peerOf: (endpoint: Endpoint) => Peer;
  readonly #streams = new Set<OwnedStream>();
  /** Rejects the dials under way. */
  readonly #dials = new Set<(error: RpcError) => void>();
  #stopHandling: (() => void) | undefined;
  #isClosed = false;

  constructor(options: ProtocolStreamTransportOptions) {
    this.#options = options;
    const { datacenter } = options.pool.identity;
    this.#peerOf = options.peerOf ?? ((endpoint) => ({ ...endpoint, datacenter }));
  }

  async listen(accept: (stream: ByteStream) => void, options?: ListenOptions): Promise<Endpoint> {
    const { protocol, area = '', listener, pool, isEncrypted, requiresTls } = this.#options;
    const { fromDatacenters = [pool.identity.datacenter] } = this.#options;
    const route: ProtocolRoute = {
      protocol,
      area,
      // No handler sees the hello, and the port counts traffic by its datacenter.
      hidesUnprovenDatacenter: false,
      fromDatacenters,
      ...(isEncrypted === undefined ? {} : { isEncrypted }),
      ...(requiresTls === undefined ? {} : { requiresTls }),
    };
    const endpoint = this.#options.localEndpoint ?? listener.endpoint;
    if (endpoint === undefined) throw new RpcError('CLOSED', 'the port listener is not listening');
    this.#stopHandling = listener.handle(route, ({ stream }) => accept(this.#own(stream)));
    if (options?.isExclusive === true) await listener.makeExclusive();
    return endpoint;
  }

  connect(to: Endpoint, { timeoutMs }: ConnectOptions): Promise<ByteStream> {
    const { pool, protocol, area = '' } = this.#options;
    if (this.#isClosed) return Promise.reject(this.#closedError());
    return new Promise((resolve, reject) => {
      this.#dials.add(reject);
      pool.open(this.#peerOf(to), protocol, { area, dialTimeoutMs: timeoutMs }).then(
        ({ stream }) => {
          this.#dials.delete(reject);
          if (this.#isClosed) stream.destroy();
          else resolve(this.#own(stream));
        },
        (error: unknown) => {
          this.#dials.delete(reject);
          reject(withSystemCode(error));
        },
      );
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopHandling?.();
    for (const reject of this.#dials) reject(this.#closedError());
    this.#dials.clear();
    await Promise.all([...this.#streams].map((stream) => stream.destroyed()));
  }

  #own(stream: ByteStream): OwnedStream {
    const owned: OwnedStream = new OwnedStream(stream, () => this.#streams.delete(owned));
    this.#streams.add(owned);
    return owned;
  }

  #closedError(): RpcError {
    return new RpcError('CLOSED', `the transport of protocol ${this.#options.protocol} is closed`);
  }
}

/**
 * Gives an error the operating system's error code, as the TCP transport of `@konsul/runtime` does.
 * Users of a stream transport check that code: a refused connection, for example, shows that the
 * peer's process is gone.
 */
function withSystemCode(error: unknown): unknown {
  if (!isRpcError(error)) return error;
  const { cause, code } = error;
  const systemCode = isError(cause) && 'code' in cause ? cause.code : undefined;
  if (code !== 'DIAL_TIMEOUT' && systemCode === undefined) return error;
  return Object.assign(new Error(error.detail, { cause: error }), {
    code: code === 'DIAL_TIMEOUT' ? 'ETIMEDOUT' : systemCode,
  });
}
