import {
  type ConnectionPool,
  createConnectionPool,
  createPortListener,
  type DialledConnection,
  dial,
  type PortListener,
  type ProtocolRoute,
  type TlsCredentials,
} from '@konsul/rpc/internal';
import { type Endpoint, formatEndpoint, type Network } from '@konsul/runtime/internal';
import { PORT_COUNT } from '../core/peer-addresses.js';
import { ClusterError, failureOf } from '../errors.js';
import { type Probe, probeBlocked } from './blocked-probe.js';
import { CertificateWatch } from './certificate-watch.js';
import { type Host, randomId } from './host.js';
import type { OwnAddress } from './own-address.js';

export const DIAL_TIMEOUT_MS = 3_000;
/** The highest `clientCountMax`. The port has room for the members' connections besides. */
export const CLIENT_COUNT_MAX = 16_384;
const MEMBER_CONNECTION_COUNT_MAX = 4_096;
/** Gives only the hello, which names the cluster and the member. It alone works without TLS. */
export const NAME_PROTOCOL = 'cluster-name';

export interface PortOptions extends OwnAddress {
  readonly clusterName: string;
  readonly firstPort: number;
  readonly tls: TlsCredentials | undefined;
  readonly network: Network | undefined;
  readonly host: Host;
}

/** The process that listens at an address. */
interface Listening {
  readonly clusterName: string;
  readonly memberName: string;
  readonly run: string;
}

interface Identity {
  readonly datacenter: string;
  readonly nodeName: string;
  readonly nodeId?: string;
}

/** The one port of a member, and its connections to others. */
export interface Port {
  readonly endpoint: Endpoint;
  /** Tells this process from all others, also from those that announce the same address. */
  readonly run: string;
  readonly listener: PortListener;
  readonly pool: ConnectionPool;
  /** The rule of every route that carries data. */
  readonly admission: Required<Pick<ProtocolRoute, 'fromDatacenters' | 'isEncrypted'>>;
  /**
   * Asks who listens at an address. Without TLS it is cheap, and tells another cluster from a wrong
   * secret, but proves nothing. Rejects with an RpcError.
   */
  ask(at: Endpoint, useTls: boolean): Promise<Listening>;
  probeBlocked(probe: Probe): Promise<void>;
  /** The reason for which others refuse this member's certificate, if it can tell. */
  certificateFault(): string | undefined;
  close(): Promise<void>;
}

/** @throws ClusterError PORT_UNAVAILABLE */
export async function openPort(options: PortOptions): Promise<Port> {
  const { clusterName, listenHost, tls, network } = options;
  const { clock, rng, logger, metrics } = options.host;
  const run = randomId(rng);
  const { listener, identity, endpoint } = await listen(options, run);
  const pool = createConnectionPool({
    identity,
    tls,
    network,
    localHost: listenHost,
    dialTimeoutMs: DIAL_TIMEOUT_MS,
    keepAliveIntervalMs: 5_000,
    keepAliveTimeoutMs: 10_000,
    reconnect: { delayMsMax: 500 },
    faultGraceMs: options.host.faultGraceMs,
    clock,
    rng,
    logger,
    metrics,
  });
  listener.handle({ protocol: NAME_PROTOCOL, hidesUnprovenDatacenter: false }, ({ stream }) => {
    const cancel = clock.schedule(clock.nowMs() + DIAL_TIMEOUT_MS, () => stream.destroy());
    stream.setHandlers({ data: () => stream.destroy(), close: cancel });
    stream.end();
  });
  const certificate = tls && new CertificateWatch(tls, options.host);
  const closing = new Set<AbortController>();
  const dialForName = async (at: Endpoint, useTls: boolean): Promise<DialledConnection> => {
    const giveUp = new AbortController();
    closing.add(giveUp);
    return dial({
      peer: { host: at.host, port: at.port },
      protocol: NAME_PROTOCOL,
      identity: pool.identity,
      tls: useTls ? tls : undefined,
      localHost: listenHost,
      timeoutMs: DIAL_TIMEOUT_MS,
      signal: giveUp.signal,
      clock,
      network,
    }).finally(() => closing.delete(giveUp));
  };
  return {
    endpoint,
    run,
    listener,
    pool,
    admission: { fromDatacenters: [clusterName], isEncrypted: tls !== undefined },
    async ask(at, useTls) {
      const { stream, identity: other } = await dialForName(at, useTls);
      stream.destroy();
      return { clusterName: other.datacenter, memberName: other.nodeName, run: other.nodeId };
    },
    probeBlocked: (probe) => probeBlocked({ clock, network, localHost: listenHost }, probe),
    certificateFault: () => certificate?.fault(),
    async close() {
      certificate?.stop();
      for (const giveUp of closing) giveUp.abort();
      await Promise.all([pool.close(), listener.close()]);
    },
  };
}

/** Takes the first free port. The address is the member's name, so no dead process holds that. */
async function listen(
  options: PortOptions,
  run: string,
): Promise<{
  readonly listener: PortListener;
  readonly identity: Identity;
  readonly endpoint: Endpoint;
}> {
  const { clusterName, firstPort, listenHost, announced } = options;
  // A mapped port leads to one port only.
  const lastPort = Math.min(firstPort + (announced.port === 0 ? PORT_COUNT - 1 : 0), 65_535);
  for (let tried = firstPort; ; tried += 1) {
    try {
      const port = firstPort === 0 ? await freePort(options) : tried;
      const endpoint = { host: announced.host, port: announced.port || port };
      const identity = { datacenter: clusterName, nodeName: formatEndpoint(endpoint), nodeId: run };
      const listener = await listenAt(port, identity, options);
      return { listener, identity, endpoint };
    } catch (cause) {
      const { code, message } = failureOf(cause);
      // Windows answers EACCES for a port that is reserved, or that another process holds exclusively.
      const isTaken = code === 'EADDRINUSE' || (code === 'EACCES' && process.platform === 'win32');
      if (isTaken && tried < lastPort) continue;
      const ports =
        firstPort === lastPort ? `port ${firstPort} is` : `ports ${firstPort} to ${lastPort} are`;
      const reason = isTaken ? `${ports} in use; choose another port` : message;
      throw new ClusterError('PORT_UNAVAILABLE', `cannot listen on ${listenHost}: ${reason}`, {
        cause,
      });
    }
  }
}

/** A listener needs its name before it listens, so the system's choice is made with another one. */
async function freePort(options: PortOptions): Promise<number> {
  const listener = await listenAt(
    0,
    { datacenter: options.clusterName, nodeName: 'starting' },
    options,
  );
  const port = listener.endpoint?.port ?? 0;
  await listener.close();
  return port;
}

async function listenAt(
  port: number,
  identity: Identity,
  options: PortOptions,
): Promise<PortListener> {
  const { clock, logger, metrics } = options.host;
  const listener = createPortListener({
    host: options.listenHost,
    port,
    isExclusive: true,
    identity,
    tls: options.tls ?? false,
    isTlsRequired: false,
    // The workers of a machine share an address.
    connectionCountPerSourceMax: 1024,
    connectionCountMax: MEMBER_CONNECTION_COUNT_MAX + CLIENT_COUNT_MAX,
    network: options.network,
    clock,
    logger,
    metrics,
  });
  try {
    await listener.listen();
    return listener;
  } catch (error) {
    await listener.close();
    throw error;
  }
}
