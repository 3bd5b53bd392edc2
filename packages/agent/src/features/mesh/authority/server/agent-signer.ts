import {
  createAgentCertificate,
  issueAgentCertificate,
} from '../../../../certificates/agent-certificates.js';
import { constraintProblem } from '../../../../certificates/name-constraints.js';
import { readRequest } from '../../../../certificates/request.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { reachedAddresses } from '../../../../config/agent-addresses.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { nodeConfigHost } from '../../../../config/config-host.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { RequestError } from '../../../../request/request-error.js';
import { SERVER_SERVICE } from '../../../data/catalog/reserved-names.js';
import { clientLabelOf } from '../client-label.js';
import type { SigningRequest } from '../messages.js';

const DAY_MS = 86_400_000;

type SignerConfig = Pick<
  AgentConfig,
  | 'security'
  | 'certificateTtlMs'
  | 'datacenter'
  | 'domain'
  | 'nodeName'
  | 'advertiseAddress'
  | 'advertiseAddressWan'
  | 'listeners'
>;

/**
 * Issues a server's own certificate with the key in its security file. The result also contains the
 * chain and the private key.
 */
export async function issueOwnCertificate(
  file: SecurityFile,
  config: SignerConfig,
  nowMs: number,
): Promise<string> {
  const ips = reachedAddresses(config, nodeConfigHost);
  const { nodeName } = config;
  const dnsNames = resolvingNamesOf(file, config);
  const identity = { role: 'server', nodeName, ...placeOf(config), dnsNames, ips } as const;
  const signer = {
    certificatePem: file.certificate,
    privateKeyPem: file.key,
    rootPems: file.roots,
  };
  const life = { nowMs, days: config.certificateTtlMs / DAY_MS };
  const made = await createAgentCertificate(identity, signer, life);
  return `${made.certificatePem}${chainOf(file)}${made.privateKeyPem}`;
}

/**
 * The names in a server's certificate that DNS resolves to the servers, for clients that can verify only
 * the name that they dial. Empty if the CA may not sign them.
 */
export function resolvingNamesOf(file: SecurityFile, config: SignerConfig): readonly string[] {
  const { datacenter, domain } = placeOf(config);
  const dns = [`${SERVER_SERVICE}.service.${datacenter}.${domain}`];
  return constraintProblem(file.certificate, { dns }) === undefined ? dns : [];
}

/** The settings and data that are needed to issue a client agent's certificate. */
export interface ClientSigning {
  readonly config: SignerConfig;
  /**
   * Whether an address belongs to another member. A client with that address in its certificate
   * could impersonate the member.
   */
  readonly isOfAnother: (address: string) => boolean;
  /** DNS names that the certificate gets besides those of every client. */
  readonly furtherNames?: readonly string[];
  readonly nowMs: number;
}

/**
 * The addresses of all alive members except the client `clientName`. Servers are always included,
 * even one with that name, because a client can claim any name.
 */
export function addressesOfOthers(
  members: readonly PoolMember[],
  clientName: string,
): readonly string[] {
  return members
    .filter(({ status }) => status === 'alive')
    .filter(({ name, tags }) => name !== clientName || decodeServerTags(tags) !== undefined)
    .map(({ endpoint }) => endpoint.host);
}

/** Issues the certificate of a client agent. Any server with a `security_file` for servers can do so. */
export async function certifyClient(
  { name, requestPem }: SigningRequest,
  { config, isOfAnother, furtherNames = [], nowMs }: ClientSigning,
): Promise<string> {
  const { security: file } = config;
  if (file === undefined) {
    throw new RequestError(
      'INVALID',
      'this server has no security_file, and issues no certificates; give it the file for servers from "konsul secure init"',
    );
  }
  if (file.role !== 'server') {
    throw new RequestError(
      'INVALID',
      'the security_file of this server is one for clients; give it the file for servers',
    );
  }
  const { publicKeyPem, ips } = await readRequest(requestPem).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RequestError('INVALID', `the certificate request cannot be read: ${reason}`);
  });
  const { datacenter, domain } = placeOf(config);
  // From the request, use only the key, and those addresses that no other member has.
  const label = clientLabelOf(name);
  const names = label === undefined ? [] : [`${label}.client.${datacenter}.${domain}`];
  const certificatePem = await issueAgentCertificate(
    {
      role: 'client',
      datacenter,
      domain,
      dnsNames: [...names, ...furtherNames],
      ips: ips.filter((ip) => !isOfAnother(ip)),
    },
    {
      signer: { certificatePem: file.certificate, privateKeyPem: file.key, rootPems: file.roots },
      life: { nowMs, days: config.certificateTtlMs / DAY_MS },
      publicKeyPem,
    },
  );
  return `${certificatePem}${chainOf(file)}`;
}

function placeOf({ datacenter, domain }: SignerConfig): {
  readonly datacenter: string;
  readonly domain: string;
} {
  return { datacenter, domain: domain.replace(/\.$/, '') };
}

/**
 * The intermediates between an agent's certificate and the roots, and the cross-signed certificates
 * that link the new root to former ones.
 */
function chainOf({ certificate, roots, bridges }: SecurityFile): string {
  const isRoot = roots.some((root) => root.trim() === certificate.trim());
  return [...(isRoot ? [] : [certificate]), ...bridges].map((pem) => `${pem.trim()}\n`).join('');
}
