import 'reflect-metadata';
import { createPrivateKey, KeyObject, randomBytes, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import type { IssuedCertificate } from './certificate-authority.js';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;

/** The fields of a certificate that the holder of its authority's key can choose. */
export interface ChosenFields {
  readonly subject: x509.JsonName;
  /** Default: the authority's subject. */
  readonly issuer?: x509.JsonName;
  readonly dnsNames?: readonly string[];
  /** Makes an authority with this path length. */
  readonly pathLength?: number;
}

/** A root, whose intermediates have no name constraints, so that only their marks confine them. */
export async function createRoot(): Promise<IssuedCertificate> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const subject = [{ CN: ['Root'] }];
  const pem = await sign({ subject, issuer: subject, pathLength: 2 }, keys, keys.privateKey);
  return { certificatePem: pem, privateKeyPem: pemOf(keys), authorityPem: pem };
}

/** The intermediate authority of a datacenter. */
export function intermediateOf(
  root: IssuedCertificate,
  datacenter: string,
): Promise<IssuedCertificate> {
  const subject = [{ OU: [`Konsul datacenter ${datacenter}`] }, { CN: ['Intermediate'] }];
  return issueBelow(root, { subject, pathLength: 0 });
}

/** Signs a certificate with any fields. The result has the authority's chain after it. */
export async function issueBelow(
  authority: IssuedCertificate,
  fields: ChosenFields,
): Promise<IssuedCertificate> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const der = createPrivateKey(authority.privateKeyPem).export({ type: 'pkcs8', format: 'der' });
  const signingKey = await webcrypto.subtle.importKey('pkcs8', der, ALGORITHM, false, ['sign']);
  const [own = new ArrayBuffer(0)] = x509.PemConverter.decode(authority.certificatePem);
  const issuer = new x509.X509Certificate(own);
  const pem = await sign(
    { issuer: issuer.subjectName.toJSON(), ...fields },
    keys,
    signingKey,
    await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
  );
  return {
    certificatePem: `${pem}\n${authority.certificatePem}`,
    privateKeyPem: pemOf(keys),
    authorityPem: authority.authorityPem,
  };
}

/** Every kind of certificate that the holder of an intermediate can make to pass for another datacenter. */
export async function disguisesOf(
  intermediate: IssuedCertificate,
  { own, other }: { readonly own: string; readonly other: string },
): Promise<Record<string, IssuedCertificate>> {
  const below = (fields: Partial<ChosenFields>, authority = intermediate) =>
    issueBelow(authority, { subject: [{ CN: ['anybody'] }], ...fields });
  const [der = new ArrayBuffer(0)] = x509.PemConverter.decode(intermediate.certificatePem);
  const name = new x509.X509Certificate(der).subjectName.toJSON();
  const respelled = name.map((part) =>
    Object.fromEntries(
      Object.entries(part).map(([key, texts]) => [
        key,
        texts.map((text) => ` ${text.toUpperCase().replaceAll(' ', ' \t ')} `),
      ]),
    ),
  );
  const selfIssued = await below({ subject: respelled, pathLength: 0 });
  const server = `server.${other}.consul`;
  return {
    'no names': await below({}),
    "a client's name": await below({ dnsNames: [`client.${own}.consul`] }),
    "the other server's name": await below({ dnsNames: [server] }),
    'that name as CN only': await below({ subject: [{ CN: [server] }] }),
    'a wildcard': await below({ dnsNames: [`*.${other}.consul`] }),
    'other letter case': await below({ dnsNames: [server.toUpperCase()] }),
    "the other's mark": await below({ subject: [{ OU: [`Konsul datacenter ${other}`] }] }),
    'an issuer spelled otherwise': await below({ issuer: respelled }),
    'a self-issued authority between': await below({}, selfIssued),
    'the self-issued authority itself': selfIssued,
    'the intermediate itself': intermediate,
  };
}

async function sign(
  { subject, issuer = [], dnsNames = [], pathLength }: ChosenFields,
  { publicKey }: webcrypto.CryptoKeyPair,
  signingKey: webcrypto.CryptoKey,
  ...more: readonly x509.Extension[]
): Promise<string> {
  const extensions = [...more, await x509.SubjectKeyIdentifierExtension.create(publicKey)];
  if (pathLength !== undefined)
    extensions.push(new x509.BasicConstraintsExtension(true, pathLength, true));
  const names = dnsNames.map((value) => ({ type: 'dns' as const, value }));
  if (names.length > 0) extensions.push(new x509.SubjectAlternativeNameExtension(names));
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: `01${randomBytes(8).toString('hex')}`,
    subject,
    issuer,
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + DAY_MS),
    signingAlgorithm: ALGORITHM,
    publicKey,
    signingKey,
    extensions,
  });
  return certificate.toString('pem');
}

function pemOf({ privateKey }: webcrypto.CryptoKeyPair): string {
  return String(KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }));
}
