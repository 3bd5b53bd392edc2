import type { AgentConfig, TlsConfig } from './agent-config.js';
import { checkAutoEncrypt, fetchedCertificate, withFetchedCertificate } from './auto-encrypt.js';
import { Findings } from './findings.js';
import type { TlsListenerSettings, TlsListenerSource } from './network-settings.js';
import type { AgentSettings } from './settings.js';
import { checkAlgorithms } from './tls-algorithms.js';
import { grpcTlsOf, xdsPortsOf } from './xds-settings.js';

/** Applies `tls.defaults` to each kind of listener, and checks that the settings can work. */
export function resolveTls(settings: AgentSettings, findings: Findings): TlsConfig {
  const { tls, ports } = settings;
  const configured: TlsConfig = {
    internalRpc: withDefaults(tls.defaults, tls.internalRpc),
    https: withDefaults(tls.defaults, tls.https),
  };
  checkAutoEncrypt(settings, configured, findings);
  const resolved = withFetchedCertificate(configured, settings);
  checkListener('tls.internal_rpc', resolved.internalRpc, findings);
  const { internalRpc, https } = resolved;
  if (internalRpc.verifyOutgoing && !hasAuthority(internalRpc)) {
    findings.problem('tls', 'tls.internal_rpc.verify_outgoing', 'needs ca_file or ca_path');
  }
  if (ports.https >= 0) checkListener('tls.https', https, findings);
  if (ports.https >= 0 && (!https.certFile || !https.keyFile)) {
    const text = 'every handshake will fail without tls.https.cert_file and tls.https.key_file';
    findings.warning('ports', 'ports.https', text);
  }
  if (xdsPortsOf(settings).grpcTls >= 0) checkGrpc(grpcTlsOf(settings, resolved), findings);
  warnOfOldVersions(settings, findings);
  checkAlgorithms(tls, findings);
  return resolved;
}

/**
 * The TLS settings that a running agent applies at a reload. Whether the agent fetches its
 * certificate from the servers cannot change after the start.
 */
export function reloadedTls(next: AgentConfig, running: AgentConfig): TlsConfig {
  if (fetchedCertificate(next.settings) === fetchedCertificate(running.settings)) return next.tls;
  const { autoEncrypt } = running.settings;
  return resolveTls({ ...next.settings, autoEncrypt }, new Findings(new Map()));
}

function checkGrpc(listener: TlsListenerSettings, findings: Findings): void {
  checkListener('tls.grpc', listener, findings);
  if (!listener.certFile && !listener.keyFile) {
    findings.problem(
      'ports',
      'ports.grpc_tls',
      'needs cert_file and key_file in tls.grpc, tls.https or tls.defaults',
    );
  }
  if (!listener.verifyIncoming) return;
  const text =
    'refuses the Envoy of "konsul connect envoy", which has no client certificate; set it to false';
  findings.warning('tls', 'tls.grpc.verify_incoming', text);
}

function warnOfOldVersions({ tls }: AgentSettings, findings: Findings): void {
  for (const { minVersion } of [tls.defaults, tls.internalRpc, tls.https]) {
    if (minVersion !== 'TLSv1_0' && minVersion !== 'TLSv1_1') continue;
    findings.warning(
      'tls',
      'tls_min_version',
      `${minVersion} is broken; TLSv1_2 is the oldest here`,
    );
  }
}

function hasAuthority({ caFile, caPath }: TlsListenerSettings): boolean {
  return Boolean(caFile) || Boolean(caPath);
}

function withDefaults(
  defaults: Partial<TlsListenerSource>,
  own: Partial<TlsListenerSource>,
): TlsListenerSettings {
  const given = { ...defaults, ...own };
  const verifyServerHostname = given.verifyServerHostname ?? false;
  return {
    caFile: given.caFile,
    caPath: given.caPath,
    certFile: given.certFile,
    keyFile: given.keyFile,
    verifyIncoming: given.verifyIncoming ?? false,
    // Checking the server's name requires checking its certificate.
    verifyOutgoing: (given.verifyOutgoing ?? false) || verifyServerHostname,
    verifyServerHostname,
    cipherSuites: given.cipherSuites,
    curves: given.curves,
    minVersion: given.minVersion === 'TLSv1_3' ? 'TLSv1_3' : 'TLSv1_2',
  };
}

function checkListener(key: string, listener: TlsListenerSettings, findings: Findings): void {
  const hasCertificate = Boolean(listener.certFile);
  const isHalf = hasCertificate !== Boolean(listener.keyFile);
  if (isHalf) findings.problem('tls', key, 'cert_file and key_file must be given together');
  if (listener.verifyIncoming && !hasAuthority(listener)) {
    findings.problem('tls', `${key}.verify_incoming`, 'needs ca_file or ca_path');
  }
  if (listener.verifyIncoming && !hasCertificate && !isHalf) {
    findings.problem('tls', `${key}.verify_incoming`, 'needs cert_file and key_file');
  }
}
