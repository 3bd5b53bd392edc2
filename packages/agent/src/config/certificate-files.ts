import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { systemClock } from '@konsul/runtime';
import { lifeOf, ownChainOf, subjectText } from '../certificates/certificate-chain.js';
import { AgentError } from '../errors.js';
import type { TlsConfig } from './agent-config.js';
import { type ConfigHost, nodeConfigHost } from './config-host.js';
import type { Findings } from './findings.js';
import type { TlsListenerSettings } from './network-settings.js';
import { isSound, readPem } from './pem-text.js';

/** The file functions that are needed to read certificates. */
type FileHost = Pick<ConfigHost, 'readBytes' | 'isDirectory' | 'list'>;

/** Certificates of a listener, in PEM; each absent where its file is not configured. */
export interface ListenerPem {
  readonly cert?: string;
  readonly key?: string;
  /** The authorities that issue the certificates of other agents and callers. */
  readonly ca?: string;
}

/** A file that cannot be used, with the key that names it. */
interface FileProblem {
  readonly key: string;
  readonly path: string;
  readonly cause: unknown;
}

/** The contents of a listener's files, and the errors in them. */
interface ListenerFiles {
  readonly pem: ListenerPem;
  readonly problems: readonly FileProblem[];
  /** Number of damaged certificates in `ca_file`, which are left out. */
  readonly damagedCount: number;
}

function readFiles(
  { caFile, caPath, certFile, keyFile }: TlsListenerSettings,
  host: FileHost,
): ListenerFiles {
  const problems: FileProblem[] = [];
  const read = (
    key: string,
    path: string | undefined,
    reader: (path: string) => readonly string[],
  ): readonly string[] => {
    try {
      return path === undefined ? [] : reader(path);
    } catch (cause) {
      problems.push({ key, path: path ?? '', cause });
      return [];
    }
  };
  const cert = read('cert_file', certFile, (path) => certificatesIn(path, host));
  const key = read('key_file', keyFile, (path) => keysIn(path, host));
  const given = read('ca_file', caFile, (path) => certificatesIn(path, host));
  const sound = read('ca_file', caFile, () => soundOnes(given));
  const found = read('ca_path', caPath, (path) => readAuthorityDirectory(path, host));
  const ca = [...sound, ...found];
  return {
    pem: {
      ...(cert.length === 0 ? {} : { cert: cert.join('') }),
      ...(key.length === 0 ? {} : { key: key.join('') }),
      ...(ca.length === 0 ? {} : { ca: ca.join('') }),
    },
    problems,
    damagedCount: given.length - sound.length,
  };
}

function certificatesIn(path: string, host: FileHost): readonly string[] {
  const { certificates } = readPem(host.readBytes(path));
  if (certificates.length > 0) return certificates;
  throw new Error('the file holds a key, and no certificate');
}

function keysIn(path: string, host: FileHost): readonly string[] {
  const { keys } = readPem(host.readBytes(path));
  if (keys.length > 0) return keys.slice(0, 1);
  throw new Error('the file holds a certificate, and no key');
}

/**
 * Removes damaged certificates: TLS would silently ignore all certificates after a damaged one.
 * Throws if all are damaged.
 */
function soundOnes(certificates: readonly string[]): readonly string[] {
  const sound = certificates.filter(isSound);
  if (sound.length > 0 || certificates.length === 0) return sound;
  throw new Error('its certificate is damaged');
}

/**
 * All certificates in the files of a directory. File names do not matter, because `openssl rehash` and
 * distributions use names such as `5ed36f99.0`. Duplicates are left out.
 *
 * @throws when the directory cannot be read, or holds no certificate.
 */
function readAuthorityDirectory(path: string, host: FileHost): readonly string[] {
  const files = host
    .list(path)
    .map((name) => `${path.replace(/\/$/, '')}/${name}`)
    .filter((file) => !host.isDirectory(file));
  const certificates = new Set(files.flatMap((file) => certificatesIfAny(file, host)));
  if (certificates.size === 0) throw new Error('no file in it holds a certificate');
  return [...certificates];
}

/**
 * The certificates in a file; none when it cannot be read. Directories of authorities often contain
 * dead links.
 */
function certificatesIfAny(file: string, host: FileHost): readonly string[] {
  try {
    return readPem(host.readBytes(file)).certificates.filter(isSound);
  } catch {
    return [];
  }
}

/**
 * Reads the certificate files of a listener from disk.
 *
 * @param section - for messages, for example `tls.https`.
 * @throws AgentError `INVALID_CONFIG` naming the key and the file that cannot be used.
 */
export function readListenerPem(
  section: string,
  listener: TlsListenerSettings,
  host: FileHost = nodeConfigHost,
): ListenerPem {
  const { pem, problems } = readFiles(listener, host);
  const [problem] = problems;
  if (problem === undefined) return pem;
  const detail = `${section}.${problem.key} ${wordsOf(problem)}`;
  throw new AgentError('INVALID_CONFIG', detail, { cause: problem.cause });
}

/**
 * Checks that TLS accepts a listener's certificate and key. The files may have changed since the
 * configuration was validated.
 *
 * @throws AgentError `INVALID_CONFIG`, for example if the key belongs to another certificate.
 */
export function demandUsable(
  section: string,
  { cert, key }: Pick<SecureContextOptions, 'cert' | 'key'>,
): void {
  try {
    createSecureContext({ cert, key });
  } catch (cause) {
    const detail = `${section}.cert_file cannot be used with key_file: ${reasonOf(cause)}`;
    throw new AgentError('INVALID_CONFIG', detail, { cause });
  }
}

function wordsOf({ path, cause }: FileProblem): string {
  return `${JSON.stringify(path)} cannot be read: ${reasonOf(cause)}`;
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Checks the files with certificates and keys in the same way as the start of an agent.
 *
 * @returns the contents of the server port's files.
 */
export function checkCertificateFiles(
  tls: TlsConfig,
  host: FileHost,
  findings: Findings,
): ListenerPem {
  const pem = checkListenerFiles(tls.internalRpc, host, findings);
  const { cert, ca } = pem;
  if (cert !== undefined && ca !== undefined && !isIssued(cert, ca)) {
    const problem =
      'no CA in ca_file has issued the certificate; agents that trust only these CAs refuse it';
    findings.warning('tls', 'cert_file', problem);
  }
  // For HTTPS, do not check that `ca_file` has issued the certificate. The authority that callers
  // trust may differ from the one that issues the callers' own certificates.
  checkListenerFiles(tls.https, host, findings);
  return pem;
}

function checkListenerFiles(
  listener: TlsListenerSettings,
  host: FileHost,
  findings: Findings,
): ListenerPem {
  const { pem, problems, damagedCount } = readFiles(listener, host);
  for (const problem of problems) findings.problem('tls', problem.key, wordsOf(problem));
  if (damagedCount > 0 && pem.ca !== undefined) {
    const text = `${damagedCount} of its certificates cannot be read, and are ignored`;
    findings.warning('tls', 'ca_file', text);
  }
  if (pem.cert !== undefined && pem.key !== undefined) checkPair(pem, findings);
  return pem;
}

/** Whether any certificate in `cert` was issued by one of the authorities in `ca`. */
export function isIssued(cert: string, ca: string): boolean {
  try {
    const [own, issuers] = [cert, ca].map((text) =>
      readPem(Buffer.from(text)).certificates.map((pem) => new X509Certificate(pem)),
    );
    return (own ?? []).some((one) =>
      (issuers ?? []).some((by) => one.checkIssued(by) && one.verify(by.publicKey)),
    );
  } catch {
    // Treat a certificate that cannot be parsed as issued, to avoid a second message: the damaged
    // file is reported separately.
    return true;
  }
}

function checkPair(pem: ListenerPem, findings: Findings): void {
  try {
    createSecureContext({ cert: pem.cert, key: pem.key });
    const { own, authority } = ownChainOf(pem) ?? {};
    for (const one of [own, authority]) {
      if (one === undefined || lifeOf(one).notAfterMs >= systemClock.wallMs()) continue;
      const name = one === own ? 'the certificate' : `its CA ${subjectText(one)}`;
      findings.warning('tls', 'cert_file', `${name} has expired on ${one.validTo}`);
    }
  } catch (error) {
    findings.problem('tls', 'cert_file', `cannot be used with key_file: ${reasonOf(error)}`);
  }
}
