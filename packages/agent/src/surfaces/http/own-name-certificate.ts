import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { AgentConfig } from '../../config/agent-config.js';
import { readListenerPem } from '../../config/certificate-files.js';
import type { HttpServerOptions } from './http-options.js';

type Tls = NonNullable<HttpServerOptions['tls']>;

/** The certificate for HTTPS clients that ask for one name by SNI. */
export interface NamedCertificate {
  /** In lower case. */
  readonly name: string;
  readonly context: SecureContext;
}

/**
 * The server's own certificate, if it has a security file and HTTPS uses another certificate that lacks
 * the name `server.DATACENTER.DOMAIN`. Konsul's tools verify that name against Konsul's CA, so they keep
 * working when applications get a certificate of the user's.
 *
 * @param tls - the settings of the HTTPS listener, all of which still apply.
 */
export function ownNameCertificate(config: AgentConfig, tls: Tls): NamedCertificate | undefined {
  const { security, isServer, datacenter, domain } = config;
  if (security === undefined || !isServer || tls.cert === undefined) return undefined;
  const name = `server.${datacenter}.${domain.replace(/\.$/, '')}`.toLowerCase();
  if (new X509Certificate(String(tls.cert)).checkHost(name) !== undefined) return undefined;
  const { cert, key } = readListenerPem('tls.internal_rpc', config.tls.internalRpc);
  if (cert === undefined || key === undefined) return undefined;
  return { name, context: createSecureContext({ ...tls, cert, key }) };
}
