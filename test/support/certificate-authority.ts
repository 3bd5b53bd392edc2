import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;

export interface IssueOptions {
  /** DNS name of the certificate, for example `server.dc1.consul`. */
  readonly dnsName: string;
  /** The identity of a service, as a URI. Default: none. */
  readonly uri?: string;
  /** An IP address that the certificate is valid for, too. Default: none. */
  readonly ip?: string;
  /** Issues a certificate that expired yesterday. Default false. */
  readonly isExpired?: boolean;
  /** The first and the last day, counted from today. Default: -5 and 5. */
  readonly validDays?: readonly [number, number];
  /** Default: both. */
  readonly uses?: readonly ('serverAuth' | 'clientAuth')[];
}

/**
 * The certificates that a server needs to prove its name and to check its peers; `TlsMaterial` of
 * `@konsul/rpc`.
 */
export interface IssuedCertificate {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
  readonly authorityPem: string;
}

/** An authority for the tests of one file. */
export interface Authority {
  readonly pem: string;
  issue(options: IssueOptions): Promise<IssuedCertificate>;
}

let serial = 0;

export async function createAuthority(name: string): Promise<Authority> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const notBefore = new Date(Date.now() - 10 * DAY_MS);
  const notAfter = new Date(Date.now() + 10 * DAY_MS);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: nextSerial(),
    name: `CN=${name}`,
    notBefore,
    notAfter,
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign,
        true,
      ),
    ],
  });
  const pem = certificate.toString('pem');
  return { pem, issue: (options) => issue({ ...options, certificate, keys, pem }) };
}

/** A certificate that is signed with its own key. */
export async function selfSigned(options: IssueOptions): Promise<IssuedCertificate> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const certificate = { subject: `CN=${options.dnsName}` };
  return await issue({ ...options, certificate, keys, pem: '' }, keys);
}

async function issue(
  options: IssueOptions & {
    readonly certificate: { readonly subject: string };
    readonly keys: webcrypto.CryptoKeyPair;
    readonly pem: string;
  },
  ownKeys?: webcrypto.CryptoKeyPair,
): Promise<IssuedCertificate> {
  const { certificate, dnsName, uri, ip, isExpired = false } = options;
  const { validDays = [-5, isExpired ? -1 : 5], uses = ['serverAuth', 'clientAuth'] } = options;
  const keys = ownKeys ?? (await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']));
  const leaf = await x509.X509CertificateGenerator.create({
    serialNumber: nextSerial(),
    subject: `CN=${dnsName}`,
    issuer: certificate.subject,
    notBefore: new Date(Date.now() + validDays[0] * DAY_MS),
    notAfter: new Date(Date.now() + validDays[1] * DAY_MS),
    signingAlgorithm: ALGORITHM,
    publicKey: keys.publicKey,
    signingKey: options.keys.privateKey,
    extensions: [
      new x509.SubjectAlternativeNameExtension([
        { type: 'dns', value: dnsName },
        ...(uri === undefined ? [] : [{ type: 'url' as const, value: uri }]),
        ...(ip === undefined ? [] : [{ type: 'ip' as const, value: ip }]),
      ]),
      new x509.ExtendedKeyUsageExtension(uses.map((use) => x509.ExtendedKeyUsage[use])),
    ],
  });
  const key = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const base64 = key.toString('base64').replace(/.{64}/g, '$&\n');
  return {
    certificatePem: leaf.toString('pem'),
    privateKeyPem: `-----BEGIN PRIVATE KEY-----\n${base64}\n-----END PRIVATE KEY-----\n`,
    authorityPem: options.pem,
  };
}

function nextSerial(): string {
  serial += 1;
  return serial.toString(16).padStart(4, '0');
}
