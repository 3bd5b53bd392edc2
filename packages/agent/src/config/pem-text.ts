import { Buffer } from 'node:buffer';
import { X509Certificate } from 'node:crypto';

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]+?)-----END \1-----/g;

/** The certificates and keys of a PEM text, one by one. */
export interface PemBlocks {
  readonly certificates: readonly string[];
  readonly keys: readonly string[];
}

/**
 * Reads a file of certificates and keys, and returns them as PEM that TLS can read. It tolerates
 * comments in any encoding, missing line ends, and line ends written as `\n`.
 *
 * @throws Error that says why the file is unusable: it is empty or binary, its key has a password,
 * or it holds no certificate and no key.
 */
export function readPem(bytes: Uint8Array): PemBlocks {
  if (bytes.length === 0) throw new Error('the file is empty');
  const binary = binaryProblem(bytes);
  if (binary !== undefined) throw new Error(binary);
  const text = Buffer.from(bytes).toString('latin1');
  const certificates: string[] = [];
  const keys: string[] = [];
  for (const [whole, kind = '', body = ''] of text.matchAll(BLOCK)) {
    const isKey = kind.endsWith('PRIVATE KEY');
    if (isKey && (kind.startsWith('ENCRYPTED') || body.includes('ENCRYPTED'))) {
      throw new Error(
        'the key has a password, and an agent cannot ask for one; remove it with: openssl pkey -in FILE -out FILE.pem',
      );
    }
    if (isKey) keys.push(tidy(whole, kind, body));
    else if (kind.endsWith('CERTIFICATE')) certificates.push(tidy(whole, kind, body));
  }
  if (certificates.length + keys.length > 0) return { certificates, keys };
  throw new Error('the file holds neither a certificate nor a key in PEM, saved as ASCII or UTF-8');
}

/** Whether a certificate in PEM is undamaged. */
export function isSound(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}

/**
 * Breaks a PEM block into lines of 64 characters, as OpenSSL needs them. A block with other characters
 * than base64 is left unchanged.
 */
function tidy(whole: string, kind: string, body: string): string {
  const packed = body.replace(/\\[nr]|\s/g, '');
  if (!/^[A-Za-z0-9+/]+=*$/.test(packed)) return `${whole}\n`;
  const lines = packed.match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`, ''].join('\n');
}

const SEQUENCE = 0x30;
const INTEGER = 0x02;
const PKCS12_VERSION = 3;

/**
 * Explains how to convert a binary (DER) file to PEM; undefined for a text file. The first bytes of
 * the outermost ASN.1 sequence show which kind of file it is.
 */
function binaryProblem(bytes: Uint8Array): string | undefined {
  const [first, length = 0, third] = bytes;
  const isDer = first === SEQUENCE && (length >= 0x80 || third === INTEGER);
  if (!isDer) return undefined;
  const at = length < 0x80 ? 2 : 2 + (length & 0x7f);
  if (bytes[at] !== INTEGER) {
    return 'the file is binary (DER); make PEM of it with: openssl x509 -inform der -in FILE -out FILE.pem';
  }
  return bytes[at + 2] === PKCS12_VERSION
    ? 'the file is a PKCS #12 archive; make PEM of it with: openssl pkcs12 -in FILE -out FILE.pem -nodes'
    : 'the file is binary (DER); make PEM of it with: openssl pkey -inform der -in FILE -out FILE.pem';
}
