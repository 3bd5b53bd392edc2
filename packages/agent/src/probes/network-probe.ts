import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import {
  dialReason,
  type Endpoint,
  formatEndpoint,
  lookUpHost,
  type Network,
} from '@konsul/runtime/internal';
import type { CheckRegistration } from '../config/definitions.js';
import type { MachineTrust } from '../outgoing/machine-trust.js';
import { createGrpcProbe } from './grpc-probe.js';
import { createHttpProbe } from './http-probe.js';
import type { Probe, ResolveTarget } from './probe.js';
import { dialOver } from './probe-dial.js';
import { parseGrpcAddress, parseProbeAddress, parseProbeUrl } from './probe-target.js';
import { type ProbeTls, tlsOptionsOf } from './probe-tls.js';

/** The settings and objects that a probe needs. */
export interface ProbeContext {
  /** How many bytes to keep from the end of an answer. */
  readonly outputBytesMax: number;
  readonly trust: MachineTrust;
  /** Carries HTTP and TCP probes without TLS. Default: the real machine's network. */
  readonly network?: Network | undefined;
  /** Default: the system resolves names, and any address is dialled. */
  readonly resolve?: ResolveTarget | undefined;
  /** Whether the output of an HTTP probe holds only the status code. Default false. */
  readonly hidesAnswer?: boolean | undefined;
  /** An HTTP answer with longer headers fails the probe. Default 1 MiB. */
  readonly headBytesMax?: number | undefined;
}

/** Creates the probe of an HTTP, gRPC or TCP check with a valid target; undefined for other checks. */
export function createNetworkProbe(
  check: CheckRegistration,
  context: ProbeContext,
): Probe | undefined {
  if (check.http !== undefined) return httpProbeOf(check, check.http, context);
  const tls = usesTls(check) ? tlsOf(check, context.trust) : undefined;
  if (check.grpc !== undefined) {
    const target = parseGrpcAddress(check.grpc);
    return target && createGrpcProbe({ tls, resolve: context.resolve, ...target });
  }
  const target = parseProbeAddress(check.tcp ?? '');
  return target && createTcpProbe(target, tls, context);
}

/** Whether the first connection of a check's probe is encrypted. */
export function usesTls(check: CheckRegistration): boolean {
  if (check.http !== undefined) return parseProbeUrl(check.http)?.protocol === 'https:';
  if (check.grpc !== undefined) return check.grpcUseTls === true;
  if (check.tcp !== undefined) return check.tcpUseTls === true;
  // Unlike other checks, HTTP/2 checks use TLS unless it is turned off.
  return check.h2ping !== undefined && check.h2pingUseTls !== false;
}

function httpProbeOf(
  check: CheckRegistration,
  url: string,
  { outputBytesMax, trust, network, resolve, hidesAnswer, headBytesMax }: ProbeContext,
): Probe {
  return createHttpProbe({
    url,
    method: check.method ?? '',
    header: check.header ?? {},
    body: check.body ?? '',
    expectedStatuses: check.expectedStatuses ?? [],
    expectedText: check.expectedText ?? '',
    isLenient: true,
    followsRedirects: !(check.disableRedirects ?? false),
    tls: tlsOf(check, trust),
    outputBytesMax,
    network,
    resolve,
    hidesAnswer,
    headBytesMax,
  });
}

/** The TLS settings of a check. They have no client certificate. */
export function tlsOf(
  { tlsSkipVerify, tlsServerName }: CheckRegistration,
  trust: MachineTrust,
): ProbeTls {
  return { skipsVerification: tlsSkipVerify ?? false, serverName: tlsServerName ?? '', trust };
}

/** Opens a TCP connection: passing if that succeeds and, with TLS, also the handshake. */
function createTcpProbe(
  target: Endpoint,
  tls: ProbeTls | undefined,
  { network, resolve: resolveTarget }: ProbeContext,
): Probe {
  const address = formatEndpoint(target);
  return async (signal) => {
    const secured = tls && (await tlsOptionsOf(tls, target.host));
    const to = {
      host: resolveTarget ? await resolveTarget(target) : target.host,
      port: target.port,
    };
    return await new Promise((resolve, reject) => {
      const options = { lookup: lookUpHost, ...to };
      const dial = (): Socket => (network ? dialOver(network, to) : connectTcp(options));
      const socket = secured ? connectTls({ ...options, ...secured }) : dial();
      const abort = (): void => {
        socket.destroy(new Error('i/o timeout'));
      };
      signal.addEventListener('abort', abort);
      socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
        // Destroy the socket: if the server never closes its side, it would stay open.
        socket.destroy();
        resolve({ status: 'passing', output: `TCP connect ${address}: Success` });
      });
      // Errors after the connection was opened have no effect, because the promise is already settled.
      socket.on('error', (cause) => reject(new Error(dialReason(target, cause), { cause })));
      socket.once('close', () => {
        signal.removeEventListener('abort', abort);
        reject(new Error(`dial tcp ${address}: closed`));
      });
      if (signal.aborted) abort();
    });
  };
}
