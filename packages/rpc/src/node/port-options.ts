import {
  type Clock,
  checkOptions,
  isLoopbackHost,
  type Logger,
  type Metrics,
  type Network,
  type OptionRules,
  option,
} from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import { type IdentityOptions, identityRule } from '../identity.js';
import { type TlsCredentials, tlsRule } from './tls-options.js';

export interface PortListenerOptions {
  /** The address to bind, for example `127.0.0.1`. */
  readonly host: string;
  /** The port; 0 lets the system choose. */
  readonly port: number;
  /**
   * Keeps a fixed port to this process, so that a second worker of `node:cluster` gets EADDRINUSE. Gossip
   * and Raft turn it on by themselves. Default false: the workers share the port, and each
   * connection goes to one of them. Port 0 is never shared.
   */
  readonly isExclusive?: boolean;
  /** The identity that this process shows to its peers. */
  readonly identity: IdentityOptions;
  /**
   * Certificates for TLS 1.2 or newer. With `false`, everybody who reaches the port can use its protocols.
   * Required unless the port is on loopback, or has `network`.
   */
  readonly tls?: TlsCredentials | false | undefined;
  /** Refuses connections without TLS. Default true when `tls` is given. */
  readonly isTlsRequired?: boolean;
  /**
   * If true, the listener also reads the hello of a stranger: a peer without a certificate from one
   * of the authorities in `tls`. Each route then decides which strangers it accepts, see {@link
   * ProtocolRoute}. Default false: the connections of strangers fail in the TLS handshake.
   */
  readonly areStrangersHeard?: boolean;
  /**
   * The time limit from accepting a connection to the end of its hello. Default 5 s. At most a day.
   */
  readonly handshakeTimeoutMs?: number;
  /** The most open connections from one address. Default 100. At most 1,000,000. */
  readonly connectionCountPerSourceMax?: number;
  /** The most open connections. Default 4096. At most 1,000,000. */
  readonly connectionCountMax?: number;
  /**
   * The most open connections from the servers of another datacenter, for all protocols together. It is
   * asked at each hello. Default, and for undefined: no limit of its own.
   */
  readonly connectionCountMaxOf?: (datacenter: string) => number | undefined;
  /**
   * Whether the TLS handshakes from an address go before others when many peers dial at once. It
   * must be quick. Default: no address is preferred.
   */
  readonly isPreferred?: (address: string) => boolean;
  /** The network to listen on, such as a simulated one. Default: the machine's TCP. */
  readonly network?: Network | undefined;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

const PORT_RULES: OptionRules<PortListenerOptions> = {
  required: { host: option.text, port: option.integer(0, 65_535), identity: identityRule },
  optional: {
    isExclusive: option.flag,
    tls: (value, key) => (value === false ? undefined : tlsRule(value, key)),
    isTlsRequired: option.flag,
    areStrangersHeard: option.flag,
    handshakeTimeoutMs: option.anything,
    connectionCountPerSourceMax: option.anything,
    connectionCountMax: option.anything,
    connectionCountMaxOf: option.callback,
    isPreferred: option.callback,
    network: option.network,
    clock: option.clock,
    logger: option.logger,
    metrics: option.metrics,
  },
};

const TLS_MISSING =
  'tls is missing, and other machines can reach this port. ' +
  'Add tls: createTlsCredentials({ certificatePem, privateKeyPem, authorityPem }). ' +
  'Or add tls: false, so that everybody who reaches the port can use its protocols';

/** The options of a listener, in which a port without TLS has no `tls`. */
export interface CheckedPortOptions extends PortListenerOptions {
  readonly tls: TlsCredentials | undefined;
}

/** @throws RpcError `INVALID_CONFIG`. */
export function checkedPortOptions(options: PortListenerOptions): CheckedPortOptions {
  checkOptions(options, PORT_RULES, refuseOption);
  const { host, network, tls } = options;
  if (tls === undefined && network === undefined && !isLoopbackHost(host))
    refuseOption(TLS_MISSING);
  return { ...options, tls: tls || undefined };
}
