import { randomUUID } from 'node:crypto';
import type { Rng } from '@konsul/runtime';
import { randomKey } from '@konsul/runtime/command-line';
import { createAgentAuthority, type Days } from '../../../certificates/agent-certificates.js';
import { createDatacenterAuthority } from '../../../certificates/datacenter-authority.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import type { CertificateTerms } from './security-files.js';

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

/** The choices for one datacenter's files. */
export interface DatacenterForm extends Days {
  /** In lower case. */
  readonly datacenter: string;
  readonly secrets: SharedSecrets;
  readonly services?: readonly string[] | undefined;
  readonly primary?: string | undefined;
}

export async function createRootFile(terms: CertificateTerms): Promise<RootFile> {
  const commonName = `Konsul Agent Root CA ${randomUUID().slice(0, 8)}`;
  const root = await createAgentAuthority({ ...terms, commonName, permittedDomains: [] });
  const { certificatePem: certificate, privateKeyPem: key } = root;
  return { format: 2, role: 'root', domain: terms.domain, certificate, key };
}

/** Makes the secrets of one federation, or of a datacenter that is in none. */
export function createSecrets(rng: Rng, { hasDns = true } = {}): SharedSecrets {
  return {
    wan_gossip_key: randomKey(rng),
    management_token: randomUUID(),
    server_token: randomUUID(),
    dns_token: hasDns ? randomUUID() : undefined,
  };
}

/** Makes a new intermediate, as the fields of a server's file. */
export async function createSigningFields(
  root: RootFile,
  datacenter: string,
  life: Days,
): Promise<Pick<SecurityFile, 'certificate' | 'key'>> {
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
