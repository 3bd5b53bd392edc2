import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { issueCertificate, type Signer } from './issue.js';
import { createKey, publicKeyOf } from './keys.js';

const life = { notBeforeMs: 0, notAfterMs: 2e12 };

async function createSigner(): Promise<Required<Signer>> {
  const privateKeyPem = await createKey();
  const form = {
    ...life,
    commonName: 'ca',
    use: 'authority',
    permittedDomains: ['a.test'],
  } as const;
  const certificatePem = await issueCertificate(form, publicKeyOf(privateKeyPem), {
    privateKeyPem,
  });
  return { privateKeyPem, certificatePem };
}

async function issue(signer: Signer, name = 'web.a.test'): Promise<X509Certificate> {
  const form = { ...life, commonName: name, names: { dns: [name] }, use: 'peer' } as const;
  return new X509Certificate(await issueCertificate(form, publicKeyOf(await createKey()), signer));
}

test('a signer is decoded for its first certificate only, and its constraints hold for each', async () => {
  const { privateKeyPem, certificatePem } = await createSigner();
  let readCount = 0;
  const signer = {
    certificatePem,
    get privateKeyPem(): string {
      readCount += 1;
      return privateKeyPem;
    },
  };
  await issue(signer);
  readCount = 0;
  const second = await issue(signer);
  expect(readCount).toBe(0);
  expect(second.verify(new X509Certificate(certificatePem).publicKey)).toBe(true);
  await expect(issue(signer, 'web.b.test')).rejects.toThrow('the CA has name constraints');
});

test('a key that does not match its certificate is refused each time', async () => {
  const signer = await createSigner();
  await issue(signer);
  const mismatched = { ...signer, privateKeyPem: await createKey() };
  await expect(issue(mismatched)).rejects.toThrow('the key does not match');
  await expect(issue(mismatched)).rejects.toThrow('the key does not match');
});
