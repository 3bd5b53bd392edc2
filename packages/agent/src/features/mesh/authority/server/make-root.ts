import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyedCertificate } from '../../../../certificates/agent-certificates.js';
import { createRoot, type Life } from '../../../../certificates/authority-certificates.js';
import { lifeFrom } from '../../../../certificates/certificate-life.js';
import { crossSign, isSameKey, pathLengthOf } from '../../../../certificates/issue.js';
import type { KeyKind } from '../../../../certificates/key-kind.js';
import { kindOfKey } from '../../../../certificates/keys.js';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { RequestError } from '../../../../request/request-error.js';
import type { AuthoritySettings, Root, RootDefinition, SignerDefinition } from '../table.js';
import { usefulLinks } from './root-certificates.js';

const RSA_BITS_MIN = 2048;

/** The properties of a new root. */
export interface WantedRoot {
  readonly trustDomain: string;
  readonly settings: AuthoritySettings;
  /** A root certificate and key that the operator supplies. If undefined, both are generated. */
  readonly own: KeyedCertificate | undefined;
  /** Make the root even if the former authority cannot cross-sign it. */
  readonly isForced?: boolean;
}

/** The certificate authority as it was before a new root. */
export interface FormerAuthority {
  readonly signer: SignerDefinition | undefined;
  /** All trusted roots. */
  readonly roots: readonly Root[];
  /** The new root, cross-signed by another datacenter with the key of the active root. */
  readonly crossSignedPem?: string | undefined;
}

/** Makes the key and the certificate of a root. */
export function generateRoot(
  { trustDomain, settings }: WantedRoot,
  nowMs: number,
): Promise<KeyedCertificate> {
  return createRoot(trustDomain, { nowMs, ttlMs: settings.rootTtlMs }, kindOf(settings));
}

function kindOf({ keyType, keyBits }: AuthoritySettings): KeyKind {
  return { type: keyType === 'rsa' ? 'rsa' : 'ec', bits: keyBits };
}

/**
 * Makes the successor of the active root. The former authority cross-signs it, so that programs
 * that know only former roots accept it.
 */
export async function makeRoot(
  wanted: WantedRoot,
  former: FormerAuthority,
  nowMs: number,
): Promise<{ readonly root: RootDefinition; readonly signer: SignerDefinition }> {
  const { trustDomain, settings, own, isForced = false } = wanted;
  const { certificatePem, privateKeyPem } = own ?? (await generateRoot(wanted, nowMs));
  const facts = readCertificate(certificatePem);
  // An expired authority signs nothing, and has no valid certificates left to protect.
  const isOver = former.crossSignedPem === undefined && hasExpired(former, nowMs);
  const vouched = isOver
    ? []
    : await vouchFor(certificatePem, former, lifeFrom(nowMs, settings.intermediateTtlMs));
  if (former.roots.length > 0 && vouched.length === 0 && !isForced && !isOver) {
    throw new RequestError(
      'INVALID',
      'the old root cannot sign the new one, and services would lose their connections; set ForceWithoutCrossSigning (-force-without-cross-signing) to continue anyway',
    );
  }
  const ownKind = kindOfKey(createPrivateKey(privateKeyPem)) ?? kindOf(settings);
  const { fingerprint: id, keyId } = facts;
  return {
    root: {
      id,
      trustDomain,
      serial: facts.serial,
      notBeforeMs: facts.notBeforeMs,
      notAfterMs: facts.notAfterMs,
      certificatePem,
      intermediatePems: usefulLinks({ intermediatePems: vouched }, nowMs),
      keyType: ownKind.type,
      keyBits: ownKind.bits,
    },
    signer: { rootId: id, certificatePem, privateKeyPem, keyId },
  };
}

function hasExpired({ signer, roots }: FormerAuthority, nowMs: number): boolean {
  const root = roots.find(({ id }) => id === signer?.rootId);
  if (signer === undefined || root === undefined) {
    return roots.length > 0 && roots.every(({ notAfterMs }) => notAfterMs <= nowMs);
  }
  return Math.min(root.notAfterMs, readCertificate(signer.certificatePem).notAfterMs) <= nowMs;
}

/**
 * Cross-signs a new root, so that programs that trust only former roots accept it. Unless the
 * holder of the active root's key has done so, this signs with the datacenter's own key. That may be
 * an intermediate's, and belong to an older root than the latest, whose key can be lost.
 */
async function vouchFor(
  certificatePem: string,
  { signer, roots, crossSignedPem }: FormerAuthority,
  life: Parameters<typeof crossSign>[2],
): Promise<readonly string[]> {
  // Keep the earlier cross-signed certificates, for programs that know only an even older root.
  // Each former root added at most two.
  const linksOf = (root: Root | undefined): readonly string[] =>
    root?.intermediatePems.slice(0, 2 * (roots.length - 1)) ?? [];
  if (crossSignedPem !== undefined) {
    return [crossSignedPem, ...linksOf(roots.find(({ isActive }) => isActive))];
  }
  const signing = roots.find(({ id }) => id === signer?.rootId);
  if (signer === undefined || signing === undefined) return [];
  // Do not cross-sign unless the former root's path length constraint allows it. The chain below
  // that root holds the new root, and also the signer if the signer is an intermediate.
  const isRoot = signer.certificatePem === signing.certificatePem;
  if (pathLengthOf(signing.certificatePem) < (isRoot ? 1 : 2)) return [];
  return [
    await crossSign(certificatePem, signer, life),
    ...(isRoot ? [] : [signer.certificatePem]),
    ...linksOf(signing),
  ];
}

/** The root that an operator provides: a key, and optionally its certificate. */
export async function rootOf(
  given: { readonly privateKeyPem: string; readonly rootPem: string; readonly trustDomain: string },
  life: Life,
): Promise<KeyedCertificate> {
  const { privateKeyPem, rootPem, trustDomain } = given;
  if (privateKeyPem === '') {
    throw new RequestError('INVALID', 'must provide a private key when providing a root cert');
  }
  try {
    const key = createPrivateKey(privateKeyPem);
    const { modulusLength = RSA_BITS_MIN } = key.asymmetricKeyDetails ?? {};
    if (modulusLength < RSA_BITS_MIN) {
      const text = `its RSA key has ${modulusLength} bits, and TLS takes none below ${RSA_BITS_MIN}`;
      throw new RangeError(text);
    }
    if (rootPem === '') return await createRoot(trustDomain, life, privateKeyPem);
    const certificate = new X509Certificate(rootPem);
    if (!certificate.ca) throw new RangeError('RootCert is not a CA certificate');
    if (!isSameKey(rootPem, privateKeyPem)) throw new RangeError('RootCert has another key');
    if (pathLengthOf(rootPem) === 0) {
      const text =
        'RootCert allows no CA below it (pathlen:0), so it can sign neither the next root nor the CAs of other datacenters';
      throw new RangeError(text);
    }
    if (Date.parse(certificate.validTo) <= life.nowMs) throw new RangeError('RootCert has expired');
    return { certificatePem: `${certificate.toString().trim()}\n`, privateKeyPem };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RequestError('INVALID', `the root cannot be used: ${reason}`, { cause: error });
  }
}
