import { X509Certificate } from 'node:crypto';
import type { AgentConfig } from './agent-config.js';
import type { ConfigHost } from './config-host.js';
import { CERTIFICATE_DIRECTORY, CERTIFICATE_FILE } from './security-file.js';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/**
 * Checks whether the configured security file belongs to another cluster. Returns an error text if
 * none of its roots has signed the certificate in this agent's data directory. Returns undefined if
 * one has, or if there is no valid certificate to compare with.
 */
export function foreignSecurity(
  { securityFile, security, dataDirectory }: AgentConfig,
  host: Pick<ConfigHost, 'readText'>,
  nowMs: number,
): string | undefined {
  if (security === undefined || dataDirectory === undefined) return undefined;
  const path = `${dataDirectory}/${CERTIFICATE_DIRECTORY}/${CERTIFICATE_FILE}`;
  const shown = certificatesIn(path, host);
  const [own] = shown;
  if (own === undefined || nowMs >= Date.parse(own.validTo)) return undefined;
  const roots = security.roots.map((root) => new X509Certificate(root));
  // Check all certificates in the file: those after the agent's own are intermediates and
  // cross-signed certificates, which link it to other roots.
  if (shown.some((one) => roots.some((root) => one.verify(root.publicKey)))) return undefined;
  const name = `security_file ${JSON.stringify(securityFile)}`;
  return `${name} is of another cluster: none of its roots vouches for the certificate of this agent, ${path}`;
}

function certificatesIn(
  path: string,
  { readText }: Pick<ConfigHost, 'readText'>,
): readonly X509Certificate[] {
  try {
    return (readText(path).match(CERTIFICATE) ?? []).map((pem) => new X509Certificate(pem));
  } catch {
    return [];
  }
}
