import { X509Certificate } from 'node:crypto';
import type { AgentConfig } from './agent-config.js';
import type { ConfigHost } from './config-host.js';
import { CERTIFICATE_DIRECTORY, CERTIFICATE_FILE } from './security-file.js';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/**
 * Checks the configured security file against the certificate in this agent's data directory. Returns
 * an error text if the file is for another datacenter, or if none of its roots has signed that
 * certificate. Returns undefined if it fits, or if there is no valid certificate to compare with.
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
  // An agent that has not enrolled has a self-signed placeholder, which belongs to no cluster.
  if (!own.ca && own.verify(own.publicKey)) return undefined;
  const name = `security_file ${JSON.stringify(securityFile)}`;
  // All datacenters of an operator have the same root, so that alone does not show a mix-up.
  const place = /^CN=(?:server|client)\.([^.]+)\./m.exec(own.subject)?.[1];
  const { datacenter = place } = security;
  if (place !== undefined && place !== 'joining' && place !== datacenter) {
    return `${name} is for ${datacenter}, but the certificate of this agent, ${path}, is of ${place}`;
  }
  const roots = security.roots.map((root) => new X509Certificate(root));
  // Check all certificates in the file: those after the agent's own are intermediates and
  // cross-signed certificates, which link it to other roots.
  if (shown.some((one) => roots.some((root) => one.verify(root.publicKey)))) return undefined;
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
