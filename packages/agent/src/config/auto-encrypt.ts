import { isIP } from 'node:net';
import type { TlsConfig } from './agent-config.js';
import type { Findings } from './findings.js';
import type { TlsListenerSettings } from './network-settings.js';
import { CERTIFICATE_DIRECTORY, CERTIFICATE_FILE } from './security-file.js';
import type { AgentSettings } from './settings.js';

type Source = Pick<AgentSettings, 'autoEncrypt' | 'isServer' | 'securityFile' | 'dataDirectory'>;

/**
 * The file in which a client stores the certificate that it gets from the servers through
 * `auto_encrypt`. Undefined if `auto_encrypt` fetches none. An agent with a security file gets its
 * certificate by another mechanism.
 */
export function fetchedCertificate(settings: Source): string | undefined {
  const { autoEncrypt, isServer, securityFile, dataDirectory } = settings;
  if (!autoEncrypt.isFetching || isServer || securityFile !== undefined) return undefined;
  if (!dataDirectory) return undefined;
  return `${dataDirectory}/${CERTIFICATE_DIRECTORY}/${CERTIFICATE_FILE}`;
}

/** Uses the certificate from the servers for calls to them, and for HTTPS if no other one is configured. */
export function withFetchedCertificate(tls: TlsConfig, settings: Source): TlsConfig {
  const file = fetchedCertificate(settings);
  if (file === undefined) return tls;
  const files = { certFile: file, keyFile: file };
  const { internalRpc, https } = tls;
  const hasOwn = Boolean(https.certFile) && Boolean(https.keyFile);
  return {
    internalRpc: { ...internalRpc, ...files, verifyOutgoing: true },
    https: hasOwn ? https : { ...https, ...files },
  };
}

/**
 * Removes the fetched certificate's file from the TLS settings, so that the other files can be
 * checked. That file is only written once the agent runs.
 */
export function withoutFetchedCertificate(tls: TlsConfig, settings: Source): TlsConfig {
  const file = fetchedCertificate(settings);
  const strip = (listener: TlsListenerSettings): TlsListenerSettings =>
    file !== undefined && listener.certFile === file
      ? { ...listener, certFile: undefined, keyFile: undefined }
      : listener;
  return { internalRpc: strip(tls.internalRpc), https: strip(tls.https) };
}

/** Finds settings that prevent certificates from being issued or fetched. */
export function checkAutoEncrypt(
  settings: AgentSettings,
  { internalRpc, https }: TlsConfig,
  findings: Findings,
): void {
  const { autoEncrypt, isServer } = settings;
  const problem = (key: string, text: string): void =>
    findings.problem('autoEncrypt', `auto_encrypt.${key}`, text);
  const hasAuthority = Boolean(internalRpc.caFile) || Boolean(internalRpc.caPath);
  if (autoEncrypt.isFetching && isServer) {
    problem('tls', 'can only be used on clients; servers set auto_encrypt.allow_tls');
  } else if (autoEncrypt.isFetching && !hasAuthority) {
    problem('tls', 'needs ca_file or ca_path, by which this agent knows the servers');
  } else if (autoEncrypt.isFetching && !settings.dataDirectory && settings.isDev) {
    problem('tls', 'needs a data_dir, where the certificate is kept');
  }
  if (autoEncrypt.isIssuing && !isServer) {
    problem('allow_tls', 'can only be used on servers; clients set auto_encrypt.tls');
  } else if (autoEncrypt.isIssuing && !(hasAuthority && internalRpc.certFile)) {
    problem(
      'allow_tls',
      'needs ca_file, cert_file and key_file, by which clients know this server',
    );
  }
  for (const ip of autoEncrypt.ips.filter((one) => isIP(one) === 0)) {
    problem('ip_san', `must hold IP addresses, got ${JSON.stringify(ip)}`);
  }
  const isHalf = Boolean(https.certFile) !== Boolean(https.keyFile);
  if (isHalf && fetchedCertificate(settings) !== undefined) {
    const text =
      'cert_file and key_file must be given together; the certificate from the servers is used';
    findings.warning('tls', 'tls.https', text);
  }
  warn(settings, internalRpc, findings);
}

function warn(
  { autoEncrypt, connect, isServer, securityFile }: AgentSettings,
  { verifyIncoming }: TlsListenerSettings,
  findings: Findings,
): void {
  const { isFetching, isIssuing, dnsNames, ips } = autoEncrypt;
  const warning = (key: string, text: string): void => findings.warning('autoEncrypt', key, text);
  if (isFetching && !isServer && securityFile !== undefined) {
    warning('auto_encrypt.tls', 'has no effect here, because security_file brings a certificate');
  }
  if (!isFetching && dnsNames.length + ips.length > 0) {
    const key = dnsNames.length > 0 ? 'auto_encrypt.dns_san' : 'auto_encrypt.ip_san';
    warning(key, 'has no effect here, because auto_encrypt.tls is not true');
  }
  if (isIssuing && !verifyIncoming) {
    const text = 'callers without a certificate are accepted, too, until verify_incoming is true';
    warning('auto_encrypt.allow_tls', text);
  }
  if (isIssuing && !connect.isEnabled) {
    warning('connect.enabled', 'is true here, because auto_encrypt.allow_tls needs it');
  }
}
