import type { Endpoint } from '@konsul/runtime';
import type { CheckRegistration } from '../../config/definitions.js';
import { withHttp2Session } from '../../probes/http2-session.js';
import {
  createNetworkProbe,
  type ProbeContext,
  tlsOf,
  usesTls,
} from '../../probes/network-probe.js';
import type { Probe } from '../../probes/probe.js';
import { parseProbeAddress, targetProblem } from '../../probes/probe-target.js';
import type { ProbeTls } from '../../probes/probe-tls.js';
import { createDockerProbe } from './docker-probe.js';
import { createScriptProbe } from './script-probe.js';
import { createUdpProbe } from './udp-probe.js';

/**
 * Creates the probe of a check, which tests the service once; undefined for checks without a probe.
 */
export function createProbe(check: CheckRegistration, context: ProbeContext): Probe | undefined {
  const { outputBytesMax, trust } = context;
  const problem = targetProblem(check);
  if (problem !== undefined) return async () => ({ status: 'critical', output: problem });
  if (check.args !== undefined && check.http === undefined) {
    return programProbeOf(check, check.args, outputBytesMax);
  }
  const probe = createNetworkProbe(check, context);
  if (probe !== undefined) return probe;
  const target = parseProbeAddress(check.udp ?? check.h2ping ?? '');
  if (target === undefined) return undefined;
  if (check.udp !== undefined) return createUdpProbe(target);
  return createH2PingProbe(target, usesTls(check) ? tlsOf(check, trust) : undefined);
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
