import { X509Certificate } from 'node:crypto';
import { issuersOf, parseCertificates, ttlBelow } from './certificate-chain.js';
import { type CertificateLife, lifeFrom } from './certificate-life.js';
import { issueCertificate, type Signer } from './issue.js';
import { createKey, publicKeyOf } from './keys.js';
import { constraintProblem, type WantedNames } from './name-constraints.js';

const DAY_MS = 86_400_000;

/** A certificate and its key, both in PEM. */
export interface KeyedCertificate {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/**
 * The time at which a certificate becomes valid, and the number of days for which it stays valid.
 */
export interface Days {
  readonly nowMs: number;
  readonly days: number;
}

/**
 * The settings of a certificate authority for the TLS of agents, with the fields of `tls ca
 * create`.
 */
export interface AgentAuthorityForm extends Days {
  readonly commonName: string;
  /** The cluster's id, if it is known before the cluster is founded. */
  readonly clusterId?: string;
  readonly domain: string;
  readonly permittedDomains: readonly string[];
}

/** Makes an authority for the TLS of agents. */
export async function createAgentAuthority(form: AgentAuthorityForm): Promise<KeyedCertificate> {
  const privateKeyPem = await createKey();
  const { commonName, clusterId, domain, permittedDomains } = form;
  const certificatePem = await issueCertificate(
    {
      ...lifeOf(form),
      commonName,
      use: 'authority',
      permittedDomains,
      names: clusterId === undefined ? {} : { uris: [`spiffe://${clusterId}.${domain}`] },
    },
    publicKeyOf(privateKeyPem),
    { privateKeyPem },
  );
  return { certificatePem, privateKeyPem };
}

/**
 * The role of a certificate's holder: a server, a client agent, or a person with the command line.
 */
export type AgentRole = 'server' | 'client' | 'cli';

/** The holder that a certificate is issued to. */
export interface AgentIdentity {
  readonly role: AgentRole;
  readonly datacenter: string;
  readonly domain: string;
  /** The server's node name, for callers that want to reach exactly this server. */
  readonly nodeName?: string;
  readonly dnsNames?: readonly string[];
  readonly ips?: readonly string[];
}

/**
 * The DNS name in a certificate that shows its role and datacenter. Source: Consul's convention.
 */
export function agentName({ role, datacenter, domain }: AgentIdentity): string {
  return `${role}.${datacenter}.${domain}`;
}

/** The authority that signs for agents. */
export interface AgentSigner extends Required<Signer> {
  /** The trusted roots, if the signer may be an intermediate below one of them. */
  readonly rootPems?: readonly string[];
}

/**
 * Makes a key, and a certificate for it that proves an agent's role and datacenter. The certificate
 * ends with its authority at the latest. Rejects if that has expired.
 */
export async function createAgentCertificate(
  identity: AgentIdentity,
  signer: AgentSigner,
  life: Days,
): Promise<KeyedCertificate> {
  const privateKeyPem = await createKey();
  const publicKeyPem = publicKeyOf(privateKeyPem);
  const certificatePem = await issueAgentCertificate(identity, { signer, life, publicKeyPem });
  return { certificatePem, privateKeyPem };
}

/** Issues a certificate as {@link createAgentCertificate} does, but for an existing public key. */
export async function issueAgentCertificate(
  identity: AgentIdentity,
  by: { readonly signer: AgentSigner; readonly life: Days; readonly publicKeyPem: string },
): Promise<string> {
  const { role, nodeName, dnsNames = [], ips = [] } = identity;
  const commonName = agentName(identity);
  const isAgent = role !== 'cli';
  const { certificatePem } = by.signer;
  // Add local names such as `localhost` only if the authority may sign for them. It is safe to
  // leave them out, since local callers can connect without them.
  const own = (names: WantedNames): boolean =>
    isAgent && constraintProblem(certificatePem, names) === undefined;
  const dns = [
    ...dnsNames,
    ...(nodeName === undefined ? [] : [`${nodeName}.${commonName}`]),
    commonName,
    ...(own({ dns: ['localhost'] }) ? ['localhost'] : []),
  ];
  const names = { dns, ips: [...ips, ...(own({ ips: ['127.0.0.1'] }) ? ['127.0.0.1'] : [])] };
  const use = isAgent ? 'peer' : 'none';
  const { nowMs, days } = by.life;
  const trusted = parseCertificates(by.signer.rootPems?.join('\n'));
  const signer = new X509Certificate(certificatePem);
  const issuers = [signer, ...issuersOf(signer, { sent: [], trusted })];
  const ttlMs = ttlBelow(issuers, { nowMs, ttlMs: days * DAY_MS });
  return await issueCertificate(
    { ...lifeFrom(nowMs, ttlMs), commonName, names, use },
    by.publicKeyPem,
    by.signer,
  );
}

function lifeOf({ nowMs, days }: Days): CertificateLife {
  return lifeFrom(nowMs, days * DAY_MS);
}
