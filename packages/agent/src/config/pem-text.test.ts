import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { expect, test } from 'vitest';
import { recordedAuthority } from '../../test/support/foreign-authorities.js';
import { readPem } from './pem-text.js';

const { certificatePem, privateKeyPem } = recordedAuthority('openssl.pem');
const whole = `${certificatePem}${privateKeyPem}`;
const certificate = new X509Certificate(certificatePem);
const key = createPrivateKey(privateKeyPem);

test.each([
  ['as tools write it', Buffer.from(whole)],
  ['with line ends of Windows', Buffer.from(whole.replaceAll('\n', '\r\n'))],
  ['without line ends', Buffer.from(whole.replaceAll('\n', ''))],
  ['with blanks for line ends', Buffer.from(whole.replaceAll('\n', ' '))],
  ['with line ends as JSON has them', Buffer.from(whole.replaceAll('\n', '\\n'))],
  ['with a byte order mark', Buffer.from(`\uFEFF${whole}`)],
  ['below a comment in another encoding', Buffer.from(`# Zürich\n${whole}`, 'latin1')],
])('PEM %s is read', (_, bytes) => {
  const read = readPem(bytes);
  expect(new X509Certificate(read.certificates[0] ?? '').raw).toEqual(certificate.raw);
  const [cert, own] = [read.certificates.join(''), read.keys.join('')];
  expect(() => createSecureContext({ cert, key: own })).not.toThrow();
});

test.each([
  ['nothing', Buffer.alloc(0), 'the file is empty'],
  ['UTF-16', Buffer.from(`\uFEFF${whole}`, 'utf16le'), 'ASCII or UTF-8'],
  ['other text', Buffer.from('hello'), 'neither a certificate nor a key'],
  ['a certificate in DER', certificate.raw, 'openssl x509 -inform der'],
  ['a key in DER', key.export({ type: 'pkcs8', format: 'der' }), 'openssl pkey -inform der'],
  ['PKCS #12', Buffer.from('308209d102010330820997', 'hex'), 'openssl pkcs12'],
  [
    'a key with a password',
    Buffer.from(
      key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }),
    ),
    'the key has a password',
  ],
  [
    'a key with a password in the older form',
    Buffer.from(
      key.export({ type: 'pkcs1', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }),
    ),
    'the key has a password',
  ],
])('%s is named as such', (_, bytes, text) => {
  expect(() => readPem(bytes)).toThrow(text);
});
