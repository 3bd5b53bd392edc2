import { X509Certificate } from 'node:crypto';
import { checkServerIdentity } from 'node:tls';
import type { AgentConfig } from './agent-config.js';
import { withoutFetchedCertificate } from './auto-encrypt.js';
import { checkCertificateFiles, isIssued } from './certificate-files.js';
import type { ConfigHost } from './config-host.js';
import type { Findings } from './findings.js';
import type { TlsListenerSettings } from './network-settings.js';
import { isSound } from './pem-text.js';
import { securedSettings } from './security-file.js';

/** The name that a server's certificate needs, unless its peers check no names. */
export function serverNameOf({ datacenter, domain }: AgentConfig): string {
  return `server.${datacenter}.${domain.replace(/\.$/, '')}`;
}

/**
 * Checks the certificates that the operator supplies, and that other agents would accept that of a
 * server. The files that an agent writes itself exist only after its start.
 */
export function checkSuppliedCertificates(
  config: AgentConfig,
  host: ConfigHost,
  findings: Findings,
): void {
  const { security, isServer, isBootstrap } = config;
  const tls = withoutFetchedCertificate(config.tls, config);
  const issued = security && securedSettings(security, config.dataDirectory ?? '').tls?.https;
  const supplied = (listener: TlsListenerSettings): TlsListenerSettings => ({
    ...listener,
    ...(listener.caFile === issued?.caFile && { caFile: undefined }),
    ...(listener.certFile === issued?.certFile && { certFile: undefined }),
    ...(listener.keyFile === issued?.keyFile && { keyFile: undefined }),
  });
  const internalRpc = supplied(tls.internalRpc);
  // Beside a security file, the start checks the files of HTTPS, which may be mounted only then.
  const noFiles = { caFile: undefined, caPath: undefined, certFile: undefined, keyFile: undefined };
  const https = security ? { ...tls.https, ...noFiles } : tls.https;
  const { cert, ca } = checkCertificateFiles({ ...tls, internalRpc, https }, host, findings);
  if (!isServer || cert === undefined || !isSound(cert)) return;
  // A server that bootstraps alone works without peers, so it may keep its certificate.
  const report = (text: string): void =>
    findings[isBootstrap ? 'warning' : 'problem']('tls', 'cert_file', text);
  if (security?.format === 2 && ca === undefined && !isIssued(cert, security.roots.join('\n'))) {
    report(
      'no CA of security_file has issued the certificate, so other agents refuse this server; remove your cert_file and key_file, or name your CA in ca_file',
    );
  }
  const name = serverNameOf(config);
  const lacksName = checkServerIdentity(name, new X509Certificate(cert).toLegacyObject());
  if (internalRpc.verifyServerHostname && lacksName) {
    const fix = security ? 'remove your ca_file, cert_file and key_file, or issue' : 'issue';
    report(
      `the certificate lacks the name ${name}, so other agents refuse this server; ${fix} a certificate with that name`,
    );
  }
}
