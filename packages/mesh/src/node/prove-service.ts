import type { Socket } from 'node:net';
import { connect, type DetailedPeerCertificate, type TLSSocket } from 'node:tls';
import { parseIdentity } from '../core/index.js';
import type { TargetPlan } from '../core/mesh-plan.js';
import type { Target } from '../core/targets.js';
import type { CallingService } from './calling-service.js';
import { HANDSHAKE_MS_MAX } from './dial.js';
import { peerUri } from './service-identity.js';

/**
 * Begins TLS on a connection. Resolves with the TLS socket if the peer's certificate names the
 * target's service and datacenter. Otherwise closes the connection and rejects.
 */
export function proveService(
  { identity, world: { clock } }: CallingService,
  raw: Socket,
  target: TargetPlan,
): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      socket: raw,
      // Do not resume TLS sessions: with a resumed session, Node would not expose the peer's
      // certificate.
      secureContext: identity.context,
      servername: target.serverName,
      rejectUnauthorized: true,
      // Skip the host name check: the certificate names the service in a URI, not in a DNS name.
      // That URI is checked below.
      checkServerIdentity: () => undefined,
    });
    // Stub `getPeerCertificate` during the handshake. Node calls it to build an object of the whole
    // chain for `checkServerIdentity`, which is slow and not needed here.
    socket.getPeerCertificate = () => ({}) as DetailedPeerCertificate;
    const fail = (error: Error): void => {
      cancelLate();
      // This also closes the raw socket.
      socket.destroy();
      reject(explained(error, target));
    };
    const onClose = (): void => fail(new Error('the connection ended during the handshake'));
    const cancelLate = clock.schedule(clock.nowMs() + HANDSHAKE_MS_MAX, () =>
      fail(new Error('the handshake takes too long')),
    );
    raw.on('error', fail);
    socket.on('error', fail);
    socket.once('close', onClose);
    socket.once('secureConnect', () => {
      Reflect.deleteProperty(socket, 'getPeerCertificate');
      const problem = problemOf(peerUri(socket), target);
      if (problem !== undefined) return fail(new Error(problem));
      cancelLate();
      socket.off('close', onClose);
      resolve(socket);
    });
  });
}

function problemOf(uri: string, { service, datacenter }: Target): string | undefined {
  const peer = parseIdentity(uri);
  if (peer?.type !== 'service') return 'the other end showed the certificate of no service';
  const isTarget =
    peer.service.toLowerCase() === service.toLowerCase() &&
    peer.datacenter.toLowerCase() === datacenter.toLowerCase();
  if (isTarget) return undefined;
  return `the other end showed the certificate of "${peer.service}" in ${peer.datacenter}`;
}

/**
 * Matches the TLS errors that mean that the peer uses a different certificate authority, including
 * the alert by which a gateway reports this.
 */
const FOREIGN_AUTHORITY = /^(SELF_SIGNED_CERT|DEPTH_ZERO_SELF|UNABLE_TO_(GET|VERIFY))|UNKNOWN_CA$/;

/**
 * Replaces the TLS errors that an operator can fix by errors that name the cause. Other errors are
 * returned unchanged.
 */
function explained(error: Error, { datacenter }: Target): Error {
  const { code = '' } = error as NodeJS.ErrnoException;
  if (code.endsWith('UNRECOGNIZED_NAME')) {
    const text = `a gateway reaches no healthy instance in ${datacenter}; its log has the reason`;
    return new Error(text, { cause: error });
  }
  if (!FOREIGN_AUTHORITY.test(code)) return error;
  const text = `${datacenter} has a different CA than this datacenter. Are both in one federation (konsul datacenter list)?`;
  return new Error(text, { cause: error });
}
