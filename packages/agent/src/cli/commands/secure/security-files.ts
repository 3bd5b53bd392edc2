import { randomUUID } from 'node:crypto';
import type { Rng } from '@konsul/runtime';
import { randomKey } from '@konsul/runtime/command-line/internal';
import {
  createAgentAuthority,
  createAgentCertificate,
} from '../../../certificates/agent-certificates.js';
import { NEW_TENANT_BYTES_MAX, type SecurityFile } from '../../../config/security-file-fields.js';

/** The DNS domain and the lifetime of new certificates. */
export interface CertificateTerms {
  readonly domain: string;
  readonly nowMs: number;
  readonly days: number;
}

/** Makes the authority, the gossip key and the tokens of a new cluster. */
export async function createServerFile(
  terms: CertificateTerms,
  rng: Rng,
): Promise<SecurityFile & { readonly management_token: string }> {
  const commonName = `Konsul Agent CA ${terms.nowMs}`;
  const authority = await createAgentAuthority({ ...terms, commonName, permittedDomains: [] });
  return {
    format: 1,
    gossip_key: randomKey(rng),
    roots: [authority.certificatePem],
    bridges: [],
    join_token: randomUUID(),
    role: 'server',
    certificate: authority.certificatePem,
    key: authority.privateKeyPem,
    management_token: randomUUID(),
    tenant_max_bytes: NEW_TENANT_BYTES_MAX,
  };
}

/** Makes the file for the client agents of the servers that have the given file. */
export async function createClientFile(
  server: SecurityFile,
  { domain, ...life }: CertificateTerms,
): Promise<SecurityFile> {
  const { format, gossip_key, roots, bridges, join_token } = server;
  // This certificate names a placeholder datacenter. Client agents only use it to reach the
  // servers, which then issue a certificate for each client.
  const { certificatePem: certificate, privateKeyPem: key } = await createAgentCertificate(
    { role: 'client', datacenter: 'joining', domain },
    { certificatePem: server.certificate, privateKeyPem: server.key, rootPems: roots },
    life,
  );
  return { format, gossip_key, roots, bridges, join_token, role: 'client', certificate, key };
}

/** The text of a file, without its empty fields. */
export function textOf(file: object): string {
  return `${JSON.stringify(file, (_name, value: unknown) => (value === '' ? undefined : value), 2)}\n`;
}
