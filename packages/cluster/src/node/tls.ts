import {
  createECDH,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hkdfSync,
} from 'node:crypto';
import {
  createTlsCredentials,
  isRpcError,
  peerNamesRule,
  type TlsCredentials,
  type TlsMaterial,
} from '@konsul/rpc/internal';
import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import type { ClusterCertificates, ClusterOptions } from '../cluster.js';
import { refuseOption } from '../errors.js';
import { secretsOf, textOf } from '../options.js';
import { type Signer, writeCertificate } from '../wire/certificate.js';

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** Members of all releases must derive the same authority, so this never changes. */
const SALT = 'konsul cluster 1';

const NAMES_MISSING =
  "tls.names is missing. Add names: ['shop.example.com'], with the DNS names in the certificates of all members and clients. " +
  "Or add names: 'any', so that every certificate of the CA may join";
const PEER_NAMES_MISSING =
  "tls verifies no names. In createTlsCredentials, add peerNames: ['shop.example.com'], with the DNS names in the certificates of all members and clients. " +
  "Or add peerNames: 'any', so that every certificate of the CA may join";

const CERTIFICATE_RULES: OptionRules<ClusterCertificates> = {
  required: {
    certificatePem: option.anything,
    privateKeyPem: option.anything,
    authorityPem: option.anything,
    names: option.anything,
  },
  optional: {},
};

/**
 * The credentials of a member; none on a simulated network.
 *
 * @throws ClusterError INVALID_CONFIG
 */
export function credentialsOf(options: ClusterOptions): TlsCredentials | undefined {
  const { name, secret, tls, network } = options;
  if (tls !== undefined && secret !== undefined) refuseOption('give secret or tls, not both');
  if (network !== undefined) return undefined;
  checkNames(tls);
  if (tls !== undefined && 'acceptOptions' in tls) {
    if (tls.acceptOptions().rejectUnauthorized !== false) return tls;
    refuseOption('tls must not set isDiallerVerified to false, or anybody could join');
  }
  const material = tls === undefined ? materialOf(name, secretsOf(options)) : pemOf(tls);
  try {
    // A member's name is an address that changes, so no certificate can have it.
    return createTlsCredentials({
      ...material,
      minVersion: 'TLSv1.3',
      isServerNameVerified: false,
      peerNames: tls?.names ?? 'any',
    });
  } catch (error) {
    if (isRpcError(error)) refuseOption(`tls: ${error.detail}`);
    throw error;
  }
}

/** @throws ClusterError INVALID_CONFIG for certificates without a valid choice of the names that may join. */
export function checkNames(tls: ClusterOptions['tls']): void {
  if (tls === undefined) return;
  if ('acceptOptions' in tls) {
    if (tls.isServerNameVerified === false && tls.peerNames === undefined)
      refuseOption(PEER_NAMES_MISSING);
    return;
  }
  const problem = tls.names === undefined ? NAMES_MISSING : peerNamesRule(tls.names, 'tls.names');
  if (problem !== undefined) refuseOption(problem);
}

/**
 * Certificates from the secrets, the current one first. Every member derives the same authority, and
 * signs a fresh key with it. The old authority signs the current one, so that members which know
 * only the old secret accept this one.
 */
export function materialOf(name: string, secrets: readonly string[]): TlsMaterial {
  const authorities = secrets.map((secret) => authorityOf(name, secret));
  const [current, ...older] = authorities as [Signer, ...Signer[]];
  const own = { commonName: 'member', ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
  const chain = older.map((old) => writeCertificate(current, old, true));
  return {
    authorityPem: authorities.map((one) => writeCertificate(one, one, true)).join(''),
    certificatePem: [writeCertificate(own, current, false), ...chain].join(''),
    privateKeyPem: own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** Source: FIPS 186-5, A.2.1, with the bits from HKDF. */
function authorityOf(name: string, secret: string): Signer {
  const bits = Buffer.from(hkdfSync('sha256', secret, SALT, name, 48));
  const scalar = (BigInt(`0x${bits.toString('hex')}`) % (ORDER - 1n)) + 1n;
  const d = Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex');
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(d);
  const point = curve.getPublicKey();
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
  const key = { kty: 'EC', crv: 'P-256', x, y };
  return {
    // TLS libraries look an authority up by its name, so each needs one of its own.
    // glossary-ignore: members of all releases must derive the same subject from a secret.
    commonName: `authority ${point.toString('hex', 1, 9)}`,
    privateKey: createPrivateKey({ format: 'jwk', key: { ...key, d: d.toString('base64url') } }),
    publicKey: createPublicKey({ format: 'jwk', key }),
  };
}

function pemOf(tls: ClusterCertificates): TlsMaterial {
  checkOptions(tls, CERTIFICATE_RULES, (problem) => refuseOption(`tls: ${problem}`));
  const pem = (key: keyof TlsMaterial): string => {
    const text = textOf(tls[key], `tls.${key}`);
    // A variable often holds PEM in quotes, and with its line ends written as `\n`.
    if (text.includes('-----BEGIN ')) return text.replace(/(\\r)?\\n|^\s*["']|["']\s*$/g, '\n');
    return refuseOption(`tls.${key} must be the content of a PEM file, not its path`);
  };
  return {
    certificatePem: pem('certificatePem'),
    privateKeyPem: pem('privateKeyPem'),
    authorityPem: pem('authorityPem'),
  };
}
