import { createPrivateKey, X509Certificate } from 'node:crypto';
import { suggestion } from '@konsul/runtime/internal';
import { z } from 'zod';
import { datacenterName, domainName, gossipKey } from './schema/name-values.js';
import { isPlainObject } from './schema/plain-object.js';

/**
 * The content of a security file. `secure init` writes one for the servers of a cluster and one for its
 * clients. Files of format 1 serve any datacenter. Those of format 2 belong to one, and alone have the
 * fields from `datacenter` on.
 */
export interface SecurityFile {
  readonly format: 1 | 2;
  readonly role: 'server' | 'client';
  readonly gossip_key: string;
  /** The root certificates of the authorities that agents trust. */
  readonly roots: readonly string[];
  /**
   * For servers: the certificate that signs other certificates. For clients: the certificate that
   * they present until a server has issued their own. Empty, like `key`, for clients of format 2.
   */
  readonly certificate: string;
  readonly key: string;
  /**
   * Cross-signed certificates. With them, agents that trust only former roots can verify
   * certificates under the new root.
   */
  readonly bridges: readonly string[];
  /** The token with which all agents register their nodes. Empty in format 2. */
  readonly join_token: string;
  readonly management_token?: string | undefined;
  /** For servers: the default of `limits.tenant_max_bytes`. */
  readonly tenant_max_bytes?: number | undefined;
  /** In lower case. */
  readonly datacenter?: string | undefined;
  /** The DNS domain for which the datacenter's authority may sign, without a final dot. */
  readonly domain?: string | undefined;
  /** The secret with which a machine asks for its own token and certificate. */
  readonly enrolment_secret?: string | undefined;
  /** For servers: the token with which they register their own nodes. */
  readonly server_token?: string | undefined;
  /** For servers: the token for DNS queries. Absent if DNS is to stay closed. */
  readonly dns_token?: string | undefined;
  /** For servers: the names of the services that every machine may register. */
  readonly services?: readonly string[] | undefined;
  /** For servers: the key of the WAN pool, which client agents do not get. */
  readonly wan_gossip_key?: string | undefined;
  /** For servers of a federation. */
  readonly primary_datacenter?: string | undefined;
}

/** The quota of each tenant in the files of a new datacenter. */
export const NEW_TENANT_BYTES_MAX = 16_777_216;

/** Allowed curves of the keys that sign certificates. RSA keys are allowed, too. */
const CURVES: readonly unknown[] = ['prime256v1', 'secp384r1', 'secp521r1'];

const GOSSIP_KEY = 'must be base64 of 16, 24 or 32 bytes, the same as in the files of all agents';

function checked(expected: string, isRight: (text: string) => boolean): z.ZodType<string> {
  return z.string(expected).refine(isRight, expected);
}

const certificate = checked(
  'must be a whole certificate in PEM',
  (text) => isReadable(() => new X509Certificate(text)) && text.includes('-----BEGIN '),
);

const privateKey = checked(
  'must be a whole private key in PEM without a password, RSA or EC P-256 to P-521',
  (text) => isReadable(() => createPrivateKey(text)) && isSigningKey(text),
);

const secret = checked('must be a non-empty string', (text) => text.trim() !== '');

const certificates = z.array(certificate, 'must be a list of certificates in PEM');

const BYTES = 'must be a whole number of bytes, or 0 for no quota';
const quota = z.int(BYTES).min(0, BYTES);

const gossip = z
  .string(GOSSIP_KEY)
  .refine((text) => gossipKey().schema.safeParse(text).success, GOSSIP_KEY)
  .transform((text) => text.trim());

const datacenter = checked(
  'must be the name of a datacenter',
  (text) => datacenterName().schema.safeParse(text).success,
).transform((text) => text.toLowerCase());

const domain = checked(
  'must be a domain name',
  (text) => domainName().schema.safeParse(text).success,
).transform((text) => text.toLowerCase().replace(/\.$/, ''));

const common = {
  format: z.literal([1, 2], 'must be 1 or 2, the formats that this version reads'),
  role: z.enum(['server', 'client'], 'must be "server" or "client"'),
  gossip_key: gossip,
  roots: certificates.min(1, 'must have at least one certificate'),
  bridges: certificates.default([]),
};
const signing = { certificate, key: privateKey };
const ofCluster = {
  ...common,
  ...signing,
  join_token: secret,
  management_token: secret.optional(),
  tenant_max_bytes: quota.optional(),
};
const ofMachines = { ...common, datacenter, domain, enrolment_secret: secret };
const ofServers = {
  ...ofMachines,
  ...signing,
  management_token: secret.optional(),
  tenant_max_bytes: quota.optional(),
  server_token: secret,
  dns_token: secret.optional(),
  services: z.array(secret, 'must be a list of names of services').default([]),
  wan_gossip_key: gossip,
  primary_datacenter: datacenter.optional(),
};

/** The fields that a file of this format and role has. */
function shapeOf({
  format,
  role,
}: Readonly<Record<string, unknown>>): typeof ofCluster | typeof ofMachines | typeof ofServers {
  if (format !== 2) return ofCluster;
  return role === 'server' ? ofServers : ofMachines;
}

const ABSENT = { certificate: '', key: '', join_token: '' };

const ROOT_FILE =
  'is the root file, whose key can sign for every datacenter and belongs on no agent; name the konsul-NAME-server.json or konsul-NAME-client.json that was written with it';

/** The content of a security file, or all errors in it. Messages contain no secrets. */
export interface ReadFields {
  readonly file?: SecurityFile;
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Checks each field of a security file. Unknown fields, perhaps of a later version, only cause a warning. */
export function readFields(document: unknown): ReadFields {
  if (!isPlainObject(document)) return { problems: ['must be one JSON object'], warnings: [] };
  if (document['role'] === 'root') return { problems: [ROOT_FILE], warnings: [] };
  const shape = shapeOf(document);
  const unknown = Object.keys(document).filter((name) => !Object.hasOwn(shape, name));
  const missing = Object.keys(shape).filter((name) => !Object.hasOwn(document, name));
  const warnings = unknown.map((name) => {
    const hint = suggestion(name, missing, (known) => JSON.stringify(known));
    return `unknown field ${JSON.stringify(name)} has no effect${hint}`;
  });
  const parsed = z.object(shape).safeParse(document);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) =>
      missing.includes(String(path[0]))
        ? `${fieldOf(path)} is missing`
        : `${fieldOf(path)} ${message}`,
    );
    return { problems, warnings };
  }
  const file = { ...ABSENT, ...parsed.data } as SecurityFile;
  const isPair =
    file.certificate === '' ||
    new X509Certificate(file.certificate).checkPrivateKey(createPrivateKey(file.key));
  return isPair
    ? { file, problems: [], warnings }
    : { problems: ['key does not match certificate; replace both together'], warnings };
}

/** The path as text, for example `roots[0]`. */
function fieldOf(path: readonly PropertyKey[]): string {
  return path.map((step) => (typeof step === 'number' ? `[${step}]` : String(step))).join('');
}

function isReadable(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch {
    return false;
  }
}

function isSigningKey(pem: string): boolean {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = createPrivateKey(pem);
  return type === 'rsa' || (type === 'ec' && CURVES.includes(details?.namedCurve));
}
