import type { TlsConfig } from './agent-config.js';
import type { Findings } from './findings.js';
import type { AgentSettings } from './settings.js';

const [GRPC_PORT, GRPC_TLS_PORT] = [8502, 8503];

/** The ports of xDS; -1 stands for one that is not open. */
export function xdsPortsOf({ xds, ports, securityFile }: AgentSettings): {
  readonly grpc: number;
  readonly grpcTls: number;
} {
  if (!xds.isEnabled) return { grpc: -1, grpcTls: -1 };
  const grpcTls = ports.grpcTls ?? (securityFile === undefined ? -1 : GRPC_TLS_PORT);
  return { grpc: ports.grpc ?? (grpcTls < 0 ? GRPC_PORT : -1), grpcTls };
}

/** Names the settings of xDS that cannot have their effect. */
export function checkXds(settings: AgentSettings, findings: Findings): void {
  const { xds, ports, addresses, tls, securityFile } = settings;
  if (!xds.isEnabled) {
    const given = [
      ['ports', 'ports.grpc', (ports.grpc ?? -1) >= 0],
      ['ports', 'ports.grpc_tls', (ports.grpcTls ?? -1) >= 0],
      ['addresses', 'addresses.grpc', addresses.grpc !== undefined],
      ['addresses', 'addresses.grpc_tls', addresses.grpcTls !== undefined],
      ['tls', 'tls.grpc', Object.values(tls.grpc ?? {}).some(Boolean)],
    ] as const;
    for (const [blamed, key, isGiven] of given) {
      const text = 'has no effect here, because xds.enabled is not true: no port is open for Envoy';
      if (isGiven) findings.warning(blamed, key, text);
    }
    return;
  }
  const { grpc, grpcTls } = xdsPortsOf(settings);
  if (grpc < 0 && grpcTls < 0) {
    findings.problem(
      'xds',
      'xds.enabled',
      'needs ports.grpc or ports.grpc_tls, which are disabled',
    );
  } else if (grpc >= 0 && securityFile !== undefined) {
    const text =
      'serves only gRPC clients without a proxy: with a security_file, sidecars get their keys at ports.grpc_tls';
    findings.warning('ports', 'ports.grpc', text);
  }
}

/** The TLS of `ports.grpc_tls`. Files that `tls.grpc` does not name are those of HTTPS. */
export function grpcTlsOf(
  { tls: { defaults, grpc = {} } }: AgentSettings,
  { https }: TlsConfig,
): TlsConfig['https'] {
  const { certFile, keyFile } = grpc.certFile || grpc.keyFile ? grpc : https;
  const { caFile, caPath } = grpc.caFile || grpc.caPath ? grpc : https;
  return {
    ...https,
    ...{ certFile, keyFile, caFile, caPath },
    verifyIncoming: grpc.verifyIncoming ?? defaults.verifyIncoming ?? false,
    cipherSuites: grpc.cipherSuites ?? defaults.cipherSuites,
    curves: grpc.curves ?? defaults.curves,
    minVersion: (grpc.minVersion ?? defaults.minVersion) === 'TLSv1_3' ? 'TLSv1_3' : 'TLSv1_2',
  };
}
