import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { dialReason, type Endpoint, formatEndpoint, type Network } from '@konsul/runtime';
import type { CheckRegistration } from '../../config/definitions.js';
import type { MachineTrust } from '../../outgoing/machine-trust.js';
import { createGrpcProbe } from '../../probes/grpc-probe.js';
import { createHttpProbe } from '../../probes/http-probe.js';
import { withHttp2Session } from '../../probes/http2-session.js';
import type { Probe } from '../../probes/probe.js';
import { dialOver } from '../../probes/probe-dial.js';
import {
  parseGrpcAddress,
  parseProbeAddress,
  parseProbeUrl,
  targetProblem,
} from '../../probes/probe-target.js';
import { type ProbeTls, tlsOptionsOf } from '../../probes/probe-tls.js';
import { createDockerProbe } from './docker-probe.js';
import { createScriptProbe } from './script-probe.js';
import { createUdpProbe } from './udp-probe.js';

/** The settings and objects that a probe needs. */
export interface ProbeContext {
  /** How many bytes to keep from the end of an answer. */
  readonly outputBytesMax: number;
  readonly trust: MachineTrust;
  /** Carries HTTP and TCP probes without TLS. Default: the real machine's network. */
  readonly network?: Network | undefined;
}

/**
 * Creates the probe of a check, which tests the service once; undefined for checks without a probe.
 */
export function createProbe(check: CheckRegistration, context: ProbeContext): Probe | undefined {
  const { outputBytesMax, trust } = context;
  const problem = targetProblem(check);
  if (problem !== undefined) return async () => ({ status: 'critical', output: problem });
  if (check.http !== undefined) return httpProbeOf(check, check.http, context);
  if (check.args !== undefined) return programProbeOf(check, check.args, outputBytesMax);
  const tls = usesTls(check) ? tlsOf(check, trust) : undefined;
  if (check.grpc !== undefined) {
    const target = parseGrpcAddress(check.grpc);
    return target === undefined ? undefined : createGrpcProbe({ ...target, tls });
  }
  const target = parseProbeAddress(check.tcp ?? check.udp ?? check.h2ping ?? '');
  if (target === undefined) return undefined;
  if (check.tcp !== undefined) return createTcpProbe(target, tls, context.network);
  if (check.udp !== undefined) return createUdpProbe(target);
  return createH2PingProbe(target, tls);
}

/** Whether the first connection of a check's probe is encrypted. */
export function usesTls(check: CheckRegistration): boolean {
  if (check.http !== undefined) return parseProbeUrl(check.http)?.protocol === 'https:';
  if (check.grpc !== undefined) return check.grpcUseTls === true;
  if (check.tcp !== undefined) return check.tcpUseTls === true;
  // Unlike other checks, HTTP/2 checks use TLS unless it is turned off.
  return check.h2ping !== undefined && check.h2pingUseTls !== false;
}

function programProbeOf(
  { dockerContainerId: container, shell }: CheckRegistration,
  args: readonly string[],
  outputBytesMax: number,
): Probe {
  if (container === undefined) return createScriptProbe(args, outputBytesMax);
  const command = shell === undefined ? args : [shell, '-c', args.join(' ')];
  return createDockerProbe({ container, command, outputBytesMax, env: process.env });
}

function httpProbeOf(
  check: CheckRegistration,
  url: string,
  { outputBytesMax, trust, network }: ProbeContext,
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
  });
}

function tlsOf({ tlsSkipVerify, tlsServerName }: CheckRegistration, trust: MachineTrust): ProbeTls {
  return { skipsVerification: tlsSkipVerify ?? false, serverName: tlsServerName ?? '', trust };
}

/** Opens a TCP connection: passing if that succeeds and, with TLS, also the handshake. */
function createTcpProbe(target: Endpoint, tls: ProbeTls | undefined, network?: Network): Probe {
  const address = formatEndpoint(target);
  return async (signal) => {
    const { host, port } = target;
    const secured = tls && (await tlsOptionsOf(tls, host));
    return await new Promise((resolve, reject) => {
      const dial = (): Socket => (network ? dialOver(network, target) : connectTcp({ host, port }));
      const socket = secured ? connectTls({ host, port, ...secured }) : dial();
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
      socket.on('error', (error) => reject(new Error(dialReason(target, error))));
      socket.once('close', () => {
        signal.removeEventListener('abort', abort);
        reject(new Error(`dial tcp ${address}: closed`));
      });
      if (signal.aborted) abort();
    });
  };
}

/** Sends an HTTP/2 PING frame: passing if it is answered. Source: RFC 9113 section 6.7. */
function createH2PingProbe(target: Endpoint, tls: ProbeTls | undefined): Probe {
  return (signal) =>
    withHttp2Session(
      { target, tls, signal },
      (session) =>
        new Promise((resolve, reject) => {
          session.once('connect', () => {
            // Send no ping if the session was destroyed in the same turn of the event loop: `ping`
            // would throw an error that no code catches.
            if (session.destroyed) return;
            session.ping((error) => {
              if (error === null) {
                resolve({ status: 'passing', output: 'HTTP2 ping was successful' });
              } else reject(new Error(`Failed to send ping: ${error.message}`));
            });
          });
        }),
    );
}
