import {
  checkOptions,
  createTcpTransport,
  createUdpTransport,
  type DatagramHandler,
  type DatagramTransport,
  type Endpoint,
  type Logger,
  type Metrics,
  type OptionRules,
  option,
  type StreamTransport,
} from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import { disposableTransport, type SwimTransport } from '../transport.js';
import { listeningHost } from './machine-address.js';

export interface NetworkTransportOptions {
  /** Address to bind, for example `0.0.0.0`. */
  readonly host: string;
  /** 0 lets the system choose a port that is free for UDP and TCP. */
  readonly port: number;
  /**
   * The host that the member announces. With an IPv6 address, `0.0.0.0` serves IPv6 too. Default: the
   * one that a member chooses on this machine.
   */
  readonly advertisedHost?: string | undefined;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/**
 * The most attempts to bind when the port is 0. Another attempt is needed if the port that the
 * system chose for TCP is not free for UDP.
 */
const ATTEMPT_COUNT_MAX = 16;

/** The transports that are bound to the same port. */
interface Binding {
  readonly endpoint: Endpoint;
  readonly datagrams: DatagramTransport;
  readonly streams: StreamTransport;
}

const RULES: OptionRules<NetworkTransportOptions> = {
  required: { host: option.text, port: option.integer(0, 65_535) },
  optional: { advertisedHost: option.anything, logger: option.logger, metrics: option.metrics },
};

/**
 * Datagrams over UDP and streams over TCP, on the same port of this machine.
 *
 * @throws SwimError INVALID_CONFIG with the option, its value and its bound.
 */
export function createNetworkTransport(
  options: NetworkTransportOptions,
): SwimTransport & AsyncDisposable {
  checkOptions(options, RULES, refuseOption);
  let receive: DatagramHandler | undefined;
  let accept: Parameters<StreamTransport['listen']>[0] | undefined;
  let reportWritable: ((isWritable: boolean) => void) | undefined;
  let bound: Binding | undefined;
  let binding: Promise<Binding> | undefined;
  /** Waits for the running attempt to bind, and returns its result; undefined if it failed. */
  const settled = (): Promise<Binding | undefined> =>
    Promise.resolve(binding).catch(() => undefined);

  const bindOnce = async (): Promise<Endpoint> => {
    binding ??= bind(options, {
      receive: (from, bytes) => receive?.(from, bytes),
      accept: (stream) => (accept === undefined ? stream.destroy() : accept(stream)),
      reportWritable: (isWritable) => reportWritable?.(isWritable),
    });
    bound = await binding;
    return bound.endpoint;
  };

  return disposableTransport({
    datagrams: {
      listen: (handler) => {
        receive = handler;
        return bindOnce();
      },
      send: (to, bytes) => bound?.datagrams.send(to, bytes),
      watchWritable: (listener) => {
        reportWritable = listener;
      },
      close: async () => (await settled())?.datagrams.close(),
    },
    streams: {
      listen: (handler) => {
        accept = handler;
        return bindOnce();
      },
      connect: (to, connectOptions) => {
        if (bound !== undefined) return bound.streams.connect(to, connectOptions);
        return Promise.reject(new Error('the transport does not listen'));
      },
      close: async () => (await settled())?.streams.close(),
    },
  });
}

interface Handlers {
  readonly receive: DatagramHandler;
  readonly accept: Parameters<StreamTransport['listen']>[0];
  readonly reportWritable: (isWritable: boolean) => void;
}

async function bind(given: NetworkTransportOptions, handlers: Handlers): Promise<Binding> {
  const { advertisedHost, logger, ...place } = given;
  const options = { ...place, host: listeningHost(place.host, advertisedHost) };
  const attemptCount = options.port === 0 ? ATTEMPT_COUNT_MAX : 1;
  for (let attempt = 1; ; attempt += 1) {
    const streams = createTcpTransport(options);
    const endpoint = await streams.listen(handlers.accept, { isExclusive: true });
    // Bind UDP to the IP address that TCP got, because a host name may resolve to several
    // addresses.
    const datagrams = createUdpTransport({ ...options, ...endpoint, ...(logger && { logger }) });
    datagrams.watchWritable?.(handlers.reportWritable);
    try {
      await datagrams.listen(handlers.receive, { isExclusive: true });
      return { endpoint, datagrams, streams };
    } catch (error) {
      await Promise.all([streams.close(), datagrams.close()]);
      if (attempt === attemptCount) throw error;
    }
  }
}
