import { createPrivateKey, X509Certificate } from 'node:crypto';
import { suggestion } from '@konsul/runtime';
import { z } from 'zod';
import { gossipKey } from './schema/name-values.js';
import { isPlainObject } from './schema/values.js';

/**
 * The content of a security file. `secure init` writes one for the servers of a cluster and one for its
 * clients.
 */
export interface SecurityFile {
  readonly format: 1;
  readonly role: 'server' | 'client';
  readonly gossip_key: string;
  /** The root certificates of the authorities that agents trust. */
  readonly roots: readonly string[];
  /**
   * For servers: the certificate that signs other certificates. For clients: the certificate that
   * they present until a server has issued their own.
   */
  readonly certificate: string;
  readonly key: string;
  /**
   * Cross-signed certificates. With them, agents that trust only former roots can verify
   * certificates under the new root.
   */
  readonly bridges: readonly string[];
  readonly join_token: string;
  readonly management_token?: string | undefined;
}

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

const secret = checked('must be a text that is not empty', (text) => text.trim() !== '');

const certificates = z.array(certificate, 'must be a list of certificates in PEM');

const shape = {
  format: z.literal(1, 'must be 1, the only format that this version reads'),
  role: z.enum(['server', 'client'], 'must be "server" or "client"'),
  gossip_key: z
    .string(GOSSIP_KEY)
    .refine((text) => gossipKey().schema.safeParse(text).success, GOSSIP_KEY)
    .transform((text) => text.trim()),
  roots: certificates.min(1, 'must have one certificate at least'),
  certificate,
  key: privateKey,
  bridges: certificates.default([]),
  join_token: secret,
  management_token: secret.optional(),
};
const schema: z.ZodType<SecurityFile> = z.object(shape);

/** The content of a security file, or all errors in it. Messages contain no secrets. */
export interface ReadFields {
  readonly file?: SecurityFile;
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Checks each field of a security file. Unknown fields, perhaps of a later version, only cause a warning. */
export function readFields(document: unknown): ReadFields {
  if (!isPlainObject(document)) return { problems: ['must be one JSON object'], warnings: [] };
  const unknown = Object.keys(document).filter((name) => !Object.hasOwn(shape, name));
  const missing = Object.keys(shape).filter((name) => !Object.hasOwn(document, name));
  const warnings = unknown.map((name) => {
    const hint = suggestion(name, missing, (known) => JSON.stringify(known));
    return `unknown field ${JSON.stringify(name)} has no effect${hint}`;
  });
  const parsed = schema.safeParse(document);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) =>
      missing.includes(String(path[0]))
        ? `${fieldOf(path)} is missing`
        : `${fieldOf(path)} ${message}`,
    );
    return { problems, warnings };
  }
  const file = parsed.data;
  const isPair = new X509Certificate(file.certificate).checkPrivateKey(createPrivateKey(file.key));
  return isPair
    ? { file, problems: [], warnings }
    : { problems: ['key is not the one of certificate; both are replaced together'], warnings };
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
