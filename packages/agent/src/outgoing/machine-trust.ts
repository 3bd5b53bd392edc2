import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  createSecureContext,
  rootCertificates,
  type SecureContext,
  type SecureContextOptions,
} from 'node:tls';
import { type Logger, trustAnchors } from '@konsul/runtime/internal';

/**
 * Files in which operating systems store their trusted certificate authorities. Source: crypto/x509
 * of Go, for Linux and BSD.
 */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/**
 * OpenSSL needs about half a millisecond for each authority, and machines trust some hundreds. Adding
 * them all in one turn of the event loop would delay a leader's heartbeats.
 */
const AUTHORITIES_A_TURN = 8;

/** Returns the authorities that are trusted when the agent calls other programs' servers. */
export type MachineTrust = () => Promise<SecureContext>;

/**
 * Trusts the same authorities as the other programs of this machine: those in `SSL_CERT_FILE` and
 * `SSL_CERT_DIR`, or else the system's file, and in addition those built into Node or named by
 * `NODE_EXTRA_CA_CERTS`. They are read once, when the first request needs them.
 */
export function createMachineTrust(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): MachineTrust {
  let context: Promise<SecureContext> | undefined;
  return () => {
    context ??= machineContext(env, logger);
    return context;
  };
}

/**
 * Creates a TLS context that trusts this machine's authorities, as {@link createMachineTrust}
 * describes. `own` has an optional client certificate to send, and further CAs to trust.
 */
export async function machineContext(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
  own: Pick<SecureContextOptions, 'cert' | 'key'> & { readonly ca?: string } = {},
): Promise<SecureContext> {
  const { ca = '', ...identity } = own;
  const added = [...(await machineCertificates(env, logger)), ...(ca.match(CERTIFICATE) ?? [])];
  const known = [...new Set([...rootCertificates, ...added])];
  // An empty list keeps Node from loading its own authorities, which it would do in one go.
  const secure = createSecureContext({ ...identity, ca: [] });
  for (const [at, certificate] of known.entries()) {
    if (at % AUTHORITIES_A_TURN === 0) await nextTurn();
    secure.context.addCACert(trustAnchors(certificate));
  }
  return secure;
}

async function machineCertificates(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): Promise<readonly string[]> {
  const { SSL_CERT_FILE: file = '', SSL_CERT_DIR: directories = '' } = env;
  const found: string[] = [];
  for (const path of [file, env['NODE_EXTRA_CA_CERTS'] ?? '']) {
    if (path === '') continue;
    const certificates = await certificatesIn(path);
    if (certificates.length === 0) logger.warn('no certificate could be read', { path });
    found.push(...certificates);
  }
  for (const directory of directories.split(':')) {
    const names = directory === '' ? [] : await readdir(directory).catch(() => []);
    for (const name of names) found.push(...(await certificatesIn(join(directory, name))));
  }
  if (file !== '' || directories !== '') return found;
  for (const path of BUNDLES) {
    const certificates = await certificatesIn(path);
    if (certificates.length > 0) return [...found, ...certificates];
  }
  return found;
}

/** The certificates in a file; none if there is no such file. */
async function certificatesIn(path: string): Promise<string[]> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return text.match(CERTIFICATE) ?? [];
}
