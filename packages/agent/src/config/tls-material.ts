import { createTlsCredentials, type TlsCredentials, type TlsTrust } from '@konsul/rpc';
import { AgentError } from '../errors.js';
import type { AgentConfig } from './agent-config.js';
import { demandUsable, readListenerPem } from './certificate-files.js';

/**
 * The TLS credentials of the server port and of all calls to such ports; undefined when none are
 * configured. If authorities are configured without a certificate for the agent, they are still
 * enough to dial, and are used if outgoing calls are verified.
 *
 * @throws AgentError INVALID_CONFIG naming the key and the file that cannot be used.
 */
export function loadServerCredentials(config: AgentConfig): TlsCredentials | undefined {
  const material = readServerMaterial(config);
  return material === undefined ? undefined : credentialsOf(material, config);
}

/**
 * Like {@link loadServerCredentials}, but without the agent's own certificate. That is enough to
 * dial servers that do not ask for one.
 *
 * @throws AgentError INVALID_CONFIG naming the key and the file that cannot be used.
 */
export function loadTrust(config: AgentConfig): TlsCredentials | undefined {
  // An operator may have deleted the agent's certificate, to make it ask for a new one.
  const trust = { ...config.tls.internalRpc, certFile: undefined, keyFile: undefined };
  const { ca } = readListenerPem('tls.internal_rpc', trust);
  return ca === undefined ? undefined : credentialsOf({ authorityPem: ca }, config);
}

function credentialsOf(material: TlsTrust, config: AgentConfig): TlsCredentials {
  const { minVersion, verifyIncoming, verifyServerHostname } = config.tls.internalRpc;
  return createTlsCredentials({
    nameAdvice: '',
    ...material,
    domain: config.domain.replace(/\.$/, ''),
    minVersion: minVersion === 'TLSv1_3' ? 'TLSv1.3' : 'TLSv1.2',
    isServerNameVerified: verifyServerHostname,
    isDiallerVerified: verifyIncoming,
  });
}

/**
 * Reads the certificate files of the server port for a reload, and checks that the running
 * credentials can be replaced with them.
 *
 * @throws AgentError INVALID_CONFIG naming the key that cannot be used.
 */
export function readReloadedMaterial(
  next: AgentConfig,
  running: AgentConfig,
): TlsTrust | undefined {
  const material = readServerMaterial(next);
  if (material === undefined) return undefined;
  const { certificatePem: cert, privateKeyPem: key } = material;
  if (cert === undefined && running.isServer && running.tls.internalRpc.certFile !== undefined) {
    const detail = 'tls.internal_rpc.cert_file of a server can be removed only by a restart';
    throw new AgentError('INVALID_CONFIG', detail);
  }
  demandUsable('tls.internal_rpc', { cert, key });
  return material;
}

/**
 * Reads the certificate files of the server port from disk. Returns undefined if no authorities are
 * configured, or if the agent has no certificate and does not verify outgoing calls.
 *
 * @throws AgentError INVALID_CONFIG naming the key and the file that cannot be used.
 */
function readServerMaterial(config: AgentConfig): TlsTrust | undefined {
  const { internalRpc } = config.tls;
  const { cert, key, ca } = readListenerPem('tls.internal_rpc', internalRpc);
  // Ignore a certificate if no authorities are configured. A certificate alone is enough for HTTPS,
  // but servers need authorities to verify each other.
  if (ca === undefined) return undefined;
  if (cert !== undefined && key !== undefined) {
    return { certificatePem: cert, privateKeyPem: key, authorityPem: ca };
  }
  return internalRpc.verifyOutgoing ? { authorityPem: ca } : undefined;
}

/**
 * Whether servers are dialled with TLS. An agent that requires TLS from callers must use it, too,
 * because its peers have the same settings.
 */
export function dialsWithTls({ tls }: Pick<AgentConfig, 'tls'>): boolean {
  return tls.internalRpc.verifyOutgoing || tls.internalRpc.verifyIncoming;
}
