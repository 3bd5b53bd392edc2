// The certificate that Redis, etcd, their clients and the floor share.
import { readFileSync, writeFileSync } from 'node:fs';
import { createCertificates } from '../harness/certificates.mjs';

export const SERVER_NAME = 'server.bench.consul';

/** @returns the paths of the files. */
export async function writeTlsFiles(directory) {
  const material = (await createCertificates(['bench']))?.['bench'];
  if (material === undefined) throw new Error('the bench needs openssl on the PATH');
  const write = (name, text) => {
    writeFileSync(`${directory}/${name}.pem`, text, { mode: 0o600 });
    return `${directory}/${name}.pem`;
  };
  return {
    ca: write('ca', material.authorityPem),
    cert: write('cert', material.certificatePem),
    key: write('key', material.privateKeyPem),
  };
}

export function readTlsFiles({ ca, cert, key }) {
  return { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) };
}
