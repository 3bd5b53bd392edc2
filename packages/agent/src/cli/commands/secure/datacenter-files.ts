import { randomUUID, X509Certificate } from 'node:crypto';
import type { Rng } from '@konsul/runtime';
import { randomKey } from '@konsul/runtime/command-line/internal';
import { createAgentAuthority, type Days } from '../../../certificates/agent-certificates.js';
import { lifeOf } from '../../../certificates/certificate-chain.js';
import { createDatacenterAuthority } from '../../../certificates/datacenter-authority.js';
import { crossSign, pathLengthOf } from '../../../certificates/issue.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { refuse } from './file-options.js';
import type { CertificateTerms } from './security-files.js';

const ROOT_DAYS = 3650;

/** The content of `konsul-root.json`, which stays with the operator. */
export interface RootFile {
  readonly format: 2;
  readonly role: 'root';
  readonly domain: string;
  readonly certificate: string;
  readonly key: string;
}

/** The secrets that all members of a federation have in common. */
export type SharedSecrets = Pick<
  SecurityFile,
  'management_token' | 'server_token' | 'dns_token' | 'wan_gossip_key'
>;

interface DnsChoice {
  /** Whether the files get a token for DNS. Default true. */
  readonly hasDns?: boolean;
}

/** The choices for one datacenter's files. */
export interface DatacenterForm extends Days {
  /** In lower case. */
  readonly datacenter: string;
  readonly secrets: SharedSecrets;
  readonly services?: readonly string[] | undefined;
  readonly primary?: string | undefined;
  /** Default: no quota. */
  readonly tenantBytesMax?: number | undefined;
}

/** Makes a root for ten years, or for the given days if those are more. */
export async function createRootFile(terms: CertificateTerms): Promise<RootFile> {
  const commonName = `Konsul Agent Root CA ${randomUUID().slice(0, 8)}`;
  const days = Math.max(terms.days, ROOT_DAYS);
  const root = await createAgentAuthority({ ...terms, days, commonName, permittedDomains: [] });
  const { certificatePem: certificate, privateKeyPem: key } = root;
  return { format: 2, role: 'root', domain: terms.domain, certificate, key };
}

/** Makes the secrets of one federation, or of a datacenter that is in none. */
export function createSecrets(rng: Rng, { hasDns = true }: DnsChoice = {}): SharedSecrets {
  return {
    wan_gossip_key: randomKey(rng),
    management_token: randomUUID(),
    server_token: randomUUID(),
    dns_token: hasDns ? randomUUID() : undefined,
  };
}

/** The secrets that a further member takes from the primary's file. */
export function secretsOf(primary: SecurityFile, { hasDns = true }: DnsChoice = {}): SharedSecrets {
  const { wan_gossip_key, management_token, server_token, dns_token } = primary;
  return {
    wan_gossip_key,
    management_token,
    server_token,
    dns_token: hasDns ? dns_token : undefined,
  };
}

/**
 * The fields by which a file trusts a new root beside its own. The former authority cross-signs the
 * new root, so that agents with either file accept each other, and one round of reloads is enough.
 */
export async function bridgedTrust(
  root: RootFile,
  former: { readonly file: SecurityFile; readonly signer: Pick<RootFile, 'certificate' | 'key'> },
  nowMs: number,
): Promise<Pick<SecurityFile, 'roots' | 'bridges'>> {
  const { file, signer } = former;
  const roots = [root.certificate, ...file.roots];
  const { notAfterMs } = lifeOf(new X509Certificate(signer.certificate));
  if (notAfterMs <= nowMs) return { roots, bridges: [] };
  if (pathLengthOf(signer.certificate) < 2) {
    refuse('The current CA cannot cross-sign a new root, because its pathlen is below 2');
  }
  const { notBeforeMs } = lifeOf(new X509Certificate(root.certificate));
  const by = { certificatePem: signer.certificate, privateKeyPem: signer.key };
  const bridge = await crossSign(root.certificate, by, { notBeforeMs, notAfterMs });
  const isRoot = file.roots.some((one) => one.trim() === signer.certificate.trim());
  return { roots, bridges: [bridge, ...(isRoot ? [] : [signer.certificate]), ...file.bridges] };
}

/** Makes a new intermediate, as the fields of a server's file. */
export async function createSigningFields(
  root: RootFile,
  datacenter: string,
  life: Days,
): Promise<Pick<SecurityFile, 'certificate' | 'key'>> {
  const { notAfterMs } = lifeOf(new X509Certificate(root.certificate));
  if (notAfterMs <= life.nowMs) {
    const end = new Date(notAfterMs).toISOString();
    refuse(`The root has expired on ${end}; "konsul secure renew -new-root" replaces it`);
  }
  const signer = { certificatePem: root.certificate, privateKeyPem: root.key };
  const made = await createDatacenterAuthority({ datacenter, domain: root.domain }, signer, life);
  return { certificate: made.certificatePem, key: made.privateKeyPem };
}

/** Makes the file for the servers of one datacenter. `textOf` gives its text. */
export async function createDatacenterFile(
  root: RootFile,
  form: DatacenterForm,
  rng: Rng,
): Promise<SecurityFile> {
  const { datacenter, secrets, services = [], primary } = form;
  return {
    format: 2,
    role: 'server',
    datacenter,
    domain: root.domain,
    primary_datacenter: primary,
    services,
    tenant_max_bytes: form.tenantBytesMax,
    gossip_key: randomKey(rng),
    enrolment_secret: randomUUID(),
    join_token: '',
    ...secrets,
    roots: [root.certificate],
    bridges: [],
    ...(await createSigningFields(root, datacenter, form)),
  };
}

/** The file for the client agents of the datacenter whose servers have the given one. */
export function clientFileOf(server: SecurityFile): SecurityFile {
  const { datacenter, domain, gossip_key, enrolment_secret, roots, bridges } = server;
  return {
    format: 2,
    role: 'client',
    datacenter,
    domain,
    gossip_key,
    enrolment_secret,
    roots,
    bridges,
    certificate: '',
    key: '',
    join_token: '',
  };
}
