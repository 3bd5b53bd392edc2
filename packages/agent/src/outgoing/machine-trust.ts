import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  createSecureContext,
  rootCertificates,
  type SecureContext,
  type SecureContextOptions,
} from 'node:tls';
import { type Logger, trustAnchors } from '@konsul/runtime';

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

/** Returns the authorities that are trusted when the agent calls other programs' servers. */
export type MachineTrust = () => SecureContext;

/**
 * Trusts the same authorities as the other programs of this machine: those in `SSL_CERT_FILE` and
 * `SSL_CERT_DIR`, or else the system's file, and in addition those built into Node or named by
 * `NODE_EXTRA_CA_CERTS`. They are read once, when the first request needs them.
 */
export function createMachineTrust(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): MachineTrust {
  let context: SecureContext | undefined;
  return () => {
    context ??= machineContext(env, logger);
    return context;
  };
}

/**
 * Creates a TLS context that trusts this machine's authorities, as {@link createMachineTrust}
 * describes. `identity` is an optional client certificate to send.
 */
export function machineContext(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
  identity: Pick<SecureContextOptions, 'cert' | 'key'> = {},
): SecureContext {
  const known = new Set([...rootCertificates, ...machineCertificates(env, logger)]);
  try {
    return createSecureContext({ ...identity, ca: [...known].map(trustAnchors) });
  } catch (error) {
    logger.warn("only Node's own authorities are trusted: this machine's cannot be used", {
      error,
    });
    return createSecureContext(identity);
  }
}

function machineCertificates(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): readonly string[] {
  const { SSL_CERT_FILE: file = '', SSL_CERT_DIR: directories = '' } = env;
  const found: string[] = [];
  for (const path of [file, env['NODE_EXTRA_CA_CERTS'] ?? '']) {
    if (path === '') continue;
    const certificates = certificatesIn(path);
    if (certificates.length === 0) logger.warn('no certificate could be read', { path });
    found.push(...certificates);
  }
  for (const directory of directories.split(':')) {
    if (directory !== '') found.push(...certificatesBelow(directory));
  }
  if (file !== '' || directories !== '') return found;
  for (const path of BUNDLES) {
    const certificates = certificatesIn(path);
    if (certificates.length > 0) return [...found, ...certificates];
  }
  return found;
}

function certificatesBelow(directory: string): string[] {
  try {
    return readdirSync(directory).flatMap((name) => certificatesIn(join(directory, name)));
  } catch {
    return [];
  }
}

/** The certificates in a file; none if there is no such file. */
function certificatesIn(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').match(CERTIFICATE) ?? [];
  } catch {
    return [];
  }
}
