import { type KeyObject, randomBytes, sign } from 'node:crypto';

/** The subject or the issuer of a certificate. Its key is on the curve P-256. */
export interface Signer {
  readonly commonName: string;
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
}

/** Writes an X.509 certificate in PEM that never expires, so that no clock matters. Source: RFC 5280. */
export function writeCertificate(subject: Signer, issuer: Signer, isAuthority: boolean): string {
  const algorithm = sequence(hex('06082a8648ce3d040302')); // ecdsa-with-SHA256
  const version3 = der(0xa0, hex('020102'));
  // The first byte keeps the number positive and without leading zeros.
  const serialNumber = der(0x02, hex('01'), randomBytes(16));
  const validity = sequence(
    der(0x17, Buffer.from('700101000000Z')),
    der(0x18, Buffer.from('99991231235959Z')),
  );
  const isTrue = hex('0101ff');
  const basicConstraints = sequence(
    hex('0603551d13'),
    isTrue,
    der(0x04, isAuthority ? sequence(isTrue) : sequence()),
  );
  const body = sequence(
    version3,
    serialNumber,
    algorithm,
    nameOf(issuer),
    validity,
    nameOf(subject),
    subject.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(basicConstraints)),
  );
  const signature = der(0x03, hex('00'), sign('sha256', body, issuer.privateKey));
  const lines = sequence(body, algorithm, signature)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`;
}

function nameOf({ commonName }: Signer): Buffer {
  return sequence(der(0x31, sequence(hex('0603550403'), der(0x0c, Buffer.from(commonName)))));
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(0x30, ...parts);
}

/** One value of less than 64 KiB in DER. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longForm = length < 256 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...(length < 128 ? [length] : longForm)]), content]);
}

function hex(digits: string): Buffer {
  return Buffer.from(digits, 'hex');
}
